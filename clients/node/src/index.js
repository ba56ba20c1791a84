import * as errors from "./errors.js";
import * as worker from "./worker.js";

/** @satisfies {typeof import("../index.js")} */
const api = { work: worker.work, Dead: errors.Dead, Retry: errors.Retry, WorkError: errors.WorkError };

export const { work, Dead, Retry, WorkError } = api;
