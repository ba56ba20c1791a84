package io.rotamq.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.util.CodeInjectionForTesting;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlowFollowerIT {
    private static final String APPEND = "RaftServerImpl.appendEntries";
    private static final int WRITES = 200;

    @Test
    void getsEachEntryAboutOnceAfterARejection(@TempDir Path directory) throws IOException {
        try (TestGroup group = new TestGroup(directory, 0)) {
            Store store = group.writer(group.peers.getFirst()).store();
            String slow = group.peers.getLast();
            group.awaitApplied(slow);
            long last = group.leader().lastIndex();
            AtomicLong rejectedHeartbeats = new AtomicLong();
            AtomicLong received = new AtomicLong();
            Semaphore appends = new Semaphore(0);
            CodeInjectionForTesting.put(
                    APPEND,
                    (local, _, arguments) -> {
                        AppendEntriesRequestProto request =
                                (AppendEntriesRequestProto) arguments[1];
                        if (!local.toString().equals(slow)) {
                            return false;
                        }
                        if (request.getEntriesCount() > 0) {
                            appends.acquireUninterruptibly();
                            received.addAndGet(request.getEntriesCount());
                        } else if (request.getPreviousLog().getIndex() > last) {
                            rejectedHeartbeats.incrementAndGet();
                        }
                        return true;
                    });
            try {
                // After each time-out, a heartbeat names the missing entry, and it is sent again.
                write(store);
                TestGroup.eventually().until(() -> rejectedHeartbeats.get() >= 3);
                for (int i = 1; i < WRITES; i++) {
                    write(store);
                    appends.release(i % 2);
                }
            } finally {
                appends.release(Integer.MAX_VALUE / 2);
            }
            group.awaitApplied(slow);
            assertThat(received.get()).isBetween((long) WRITES, WRITES * 3L / 2);
        } finally {
            CodeInjectionForTesting.remove(APPEND);
        }
    }

    private static void write(Store store) {
        Batch batch = new Batch().put(Store.Kind.MESSAGE, new byte[1], new byte[1]);
        assertThat(TestGroup.write(store, batch).join()).isEqualTo("committed");
    }
}
