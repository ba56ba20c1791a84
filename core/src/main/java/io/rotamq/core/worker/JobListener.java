package io.rotamq.core.worker;

/** Receives the result of one delivery; after a timeout, also the one that follows it. */
@FunctionalInterface
public interface JobListener {
    /** Must not call into the session. */
    void ended(JobResult result);
}
