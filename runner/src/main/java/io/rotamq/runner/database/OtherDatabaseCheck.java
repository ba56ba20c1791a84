package io.rotamq.runner.database;

import io.rotamq.runner.handler.Job;
import io.rotamq.worker.position.Progress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Warns once if the runners of a group without affinity keep different checkpoints, so that none of
 * them knows all jobs of a key. Used by one thread, with the jobs in their order of arrival.
 *
 * <p>The broker tracks {@link Progress#firstDone} for one checkpoint name at a time, and under one
 * name it can only fall. If it rises or vanishes, a job was done under another name.
 */
public final class OtherDatabaseCheck {
    private static final String WARNING =
            "warning: another runner of this group has another database or --checkpoint. Under the"
                + " affinity none, each key's jobs are spread over both, and a repeated job can be"
                + " applied in both or become a dead letter. Give all runners one database, or run:"
                + " rotamq groups set GROUP --affinity hash";

    private final Consumer<String> log;
    private final Map<Checkpoints.Source, Progress> latest = new HashMap<>();
    private boolean warned;

    public OtherDatabaseCheck(Consumer<String> log) {
        this.log = log;
    }

    public void check(Job job) {
        Progress now = warned ? null : Progress.parse(job.metadata().get(Progress.PROPERTY));
        if (now == null) {
            return;
        }
        Progress before = latest.put(new Checkpoints.Source(job.streamId(), job.partition()), now);
        // A new run may have lost what the broker had not saved yet.
        if (before != null
                && before.run() == now.run()
                && before.firstDone() >= 0
                && (now.firstDone() < 0 || now.firstDone() > before.firstDone())) {
            warned = true;
            log.accept(WARNING);
        }
    }
}
