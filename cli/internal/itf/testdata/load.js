// Reads a trace from standard input with Quint's parser, and writes it again with Quint's writer. If Quint has understood
// every value, the states are the same.
const assert = require("assert");
const { ofItf, toItf } = require("@informalsystems/quint/dist/src/itf");

const trace = JSON.parse(require("fs").readFileSync(0, "utf8"));
const again = toItf(trace.vars, ofItf(trace)).unwrap();
assert.deepStrictEqual(again.states, trace.states);
console.log(again.states.length);
