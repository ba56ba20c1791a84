package io.rotamq.server.security.record;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import io.rotamq.server.node.clock.SteadyClock;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What a node takes from a snapshot of etcd, and what it writes back. */
class EtcdMirrorTest {
    private final AccessRecords records = new AccessRecords(SteadyClock.SYSTEM);
    private final List<String> written = new ArrayList<>();
    private final EtcdMirror mirror = new EtcdMirror(records, new Recorder(), () -> 0);

    @Test
    void onlyWhatEtcdLacksOrHasInAnOlderVersionIsWrittenBack() {
        records.merge(
                List.of(user("same", 1), user("missing", 1), user("newer", 2), user("older", 1)));

        mirror.snapshot(
                Stream.of(user("same", 1), user("unknown", 1), user("newer", 1), user("older", 2))
                        .map(each -> new Registry.Entry(key(each.name()), each.text(), 1, 1))
                        .toList(),
                1);

        assertThat(written).containsExactlyInAnyOrder(key("missing"), key("newer"));
        assertThat(mirror.backlog()).isZero();
        assertThat(records.all())
                .containsExactlyInAnyOrder(
                        user("same", 1),
                        user("missing", 1),
                        user("unknown", 1),
                        user("newer", 2),
                        user("older", 2));
    }

    private static AccessRecord user(String name, long version) {
        return new AccessRecord(AccessRecord.USER, name, version, "", AccessRecord.NEVER, "hash");
    }

    private static String key(String name) {
        return RegistryKey.ACCESS_PREFIX + user(name, 0).key();
    }

    private final class Recorder implements Registry {
        @Override
        public void write(Write write, Answer answer) {
            written.add(write.key());
            answer.written(2);
        }

        @Override
        public void read(String key, Reading reading) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void watch(Watcher watcher) {
            throw new UnsupportedOperationException();
        }

        @Override
        public State state() {
            return new State.Serving();
        }
    }
}
