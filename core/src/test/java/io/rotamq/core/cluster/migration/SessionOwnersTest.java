package io.rotamq.core.cluster.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Answers to writes and events of the watch arrive in any order. */
class SessionOwnersTest {
    private static final String KEY = new RegistryKey.OfOwner("c").text();

    private final List<Registry.Answer> answers = new ArrayList<>();
    private final SessionOwners owners = new SessionOwners("n1", 1, new SilentRegistry());
    private final OwnerRecord other = new OwnerRecord("n2", 1, 1, 60, null);

    @Test
    void aLateConflictDoesNotRestoreARemovedRecord() {
        Registry.Answer answer = write();
        owners.changed(new Registry.Change.Written(entry(5)), 5);
        owners.changed(new Registry.Change.Removed(KEY), 6);
        answer.conflicted(entry(5));
        assertThat(owners.owner("c")).isNull();
    }

    @Test
    void aLateSuccessDoesNotRestoreARecordThatASnapshotLacks() {
        Registry.Answer first = write();
        Registry.Answer second = write();
        owners.snapshot(List.of(), 6, false);
        first.failed("timeout");
        second.written(5);
        assertThat(owners.owner("c")).isNull();
    }

    @Test
    void anAnswerNewerThanTheRemovalCounts() {
        Registry.Answer answer = write();
        owners.changed(new Registry.Change.Removed(KEY), 6);
        answer.written(7);
        assertThat(owners.ownerNode("c")).isEqualTo("n1");
    }

    private Registry.Entry entry(long revision) {
        return new Registry.Entry(KEY, other.toString(), revision, revision);
    }

    private Registry.Answer write() {
        owners.change(
                "c",
                owners.record(60, null),
                Registry.ABSENT,
                new SessionOwners.Changed() {
                    @Override
                    public void changed(long epoch) {}

                    @Override
                    public void conflicted(OwnerRecord present, long epoch) {}

                    @Override
                    public void failed(String reason) {}
                });
        return answers.getLast();
    }

    /** Leaves the answers to the test. */
    private final class SilentRegistry implements Registry {
        @Override
        public void write(Write write, Answer answer) {
            answers.add(answer);
        }

        @Override
        public void read(String key, Reading reading) {}

        @Override
        public void watch(Watcher watcher) {}

        @Override
        public State state() {
            return new State.Serving();
        }
    }
}
