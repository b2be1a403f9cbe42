// The page of a cluster's test: its timeline, above the steps with their source, and the logs.
import { $, answers } from "./kit.js";
import { select, showStory } from "./story.js";
import { showTimeline } from "./timeline.js";
import { seconds } from "./axis.js";
import { showLogs } from "./logs.js";

const { test, verdict, story, lanes, timeline } = answers;
for (const list of ["Bars", "Logs", "Calls", "Order"]) timeline[list] ||= [];
const steps = story.Steps.slice(1); // without the start, as the timeline counts them
steps.forEach((step, i) => (step.Time = seconds(timeline.Marks[i].At)));

document.title = "caulk: " + test;
document.body.classList.add("service", "cluster");
$("about").textContent = test;
$("status").textContent = $("status").title = verdict;
$("status").classList.add("bad");
showTimeline(timeline, lanes, steps);
showLogs(timeline, lanes, steps);
showStory(story);

// A history is judged at the end, and at no line. The call that does not fit has one.
const misfit = timeline.Calls.find((call) => call.Expected);
if (misfit) select(misfit.End + 1);
