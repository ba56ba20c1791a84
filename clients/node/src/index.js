// CommonJS, which every program can load: an ES module imports these names, and Jest needs no setting for it.
const { Dead, Retry, WorkError } = require("./errors.js");
const { Job } = require("./job.js");
const { work } = require("./worker.js");

module.exports = /** @satisfies {typeof import("../index.js")} */ { work, Job, Dead, Retry, WorkError };
