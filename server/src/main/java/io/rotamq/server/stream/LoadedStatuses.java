package io.rotamq.server.stream;

import io.rotamq.api.BlockingCall;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Reads the status of streams once their groups have loaded their cursors, as they must after a
 * change, a replay or an election. Until then a backlog would seem empty. Blocks.
 */
final class LoadedStatuses {
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final Duration POLL = Duration.ofMillis(20);

    private LoadedStatuses() {}

    /** If the cursors take too long, a group's status lacks those partitions. */
    static List<StreamStatus> read(BlockingCall.Request<List<StreamStatus>> request)
            throws StreamException {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        List<StreamStatus> streams = BlockingCall.of(request);
        while (streams.stream().anyMatch(LoadedStatuses::isLoading)
                && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL.toNanos());
            streams = BlockingCall.of(request);
        }
        return streams;
    }

    private static boolean isLoading(StreamStatus stream) {
        return stream.groups().stream()
                .anyMatch(each -> each.partitions().size() < stream.partitions().size());
    }
}
