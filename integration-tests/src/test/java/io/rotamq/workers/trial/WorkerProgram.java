package io.rotamq.workers.trial;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;

/** A worker under trial. It does a job by POSTing the payload, and awaiting the answer. */
@FunctionalInterface
public interface WorkerProgram {
    /** The command that starts one worker. */
    ProcessBuilder command(Assignment assignment) throws IOException;

    /**
     * What one worker is told.
     *
     * @param ports brokers on 127.0.0.1, of which the first stays up
     * @param filter the group
     * @param endpoint this worker's own URL
     * @param directory shared by all workers of a trial
     */
    record Assignment(List<Integer> ports, String filter, URI endpoint, Path directory) {}
}
