// The page of a service's test as a file. It contains one story, or only a report.
import { $, answers } from "./kit.js";
import { showStory } from "./story.js";

document.title = "caulk: " + answers.test;
document.body.classList.add("service");
$("about").textContent = answers.test;
$("status").textContent = answers.verdict;
$("status").classList.toggle("bad", Boolean(answers.story));
if (answers.story) showStory(answers.story);
else document.body.classList.add("report");
