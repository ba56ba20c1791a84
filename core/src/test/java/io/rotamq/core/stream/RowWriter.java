package io.rotamq.core.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.log.Partition;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.StreamDefinition;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Changes the rows of a stream's partitions at whichever node serves them, and checks them later.
 */
final class RowWriter {
    private final MovingCluster world;
    private final Set<String> present = new TreeSet<>();

    /** Those of changes that failed, which may or may not have been stored. */
    private final Set<String> unknown = new HashSet<>();

    private int count;

    RowWriter(MovingCluster world) {
        this.world = world;
    }

    /** Adds a row, and every third time deletes an earlier one. */
    void write(int partition) {
        for (StreamCluster.Instance node : world.instances.values()) {
            StreamDefinition stream =
                    node.core.streams().catalog().find(StreamWorld.STREAM).orElseThrow();
            node.streams.owned(stream).partitions().stream()
                    .filter(each -> each.index() == partition)
                    .forEach(this::write);
        }
    }

    private void write(Partition partition) {
        String prefix = "x" + partition.index() + "/";
        String added = prefix + ++count;
        String deleted =
                present.stream()
                        .filter(each -> count % 3 == 0 && each.startsWith(prefix))
                        .findFirst()
                        .orElse(prefix);
        present.remove(deleted);
        unknown.addAll(List.of(added, deleted));
        partition
                .log()
                .changeRows(
                        List.of(
                                new Log.Row(added.getBytes(UTF_8), new byte[1]),
                                new Log.RowChange.Delete(deleted.getBytes(UTF_8))),
                        Callback.of(
                                _ -> {
                                    unknown.removeAll(List.of(added, deleted));
                                    present.add(added);
                                },
                                _ -> {}));
    }

    /** Also that no other slot has more of a partition than the mark of its move. */
    void verify() {
        StreamDefinition stream =
                world.node.streams().catalog().find(StreamWorld.STREAM).orElseThrow();
        Set<String> stored = new TreeSet<>();
        for (int partition : stream.indexes()) {
            for (int slot = 0; slot < StreamCluster.NAMES.size(); slot++) {
                MemoryLog log = world.slots.log(slot, stream.logName(partition));
                if (slot == world.places(stream.name()).get(partition).slot()) {
                    log.rows(Log.RowRange.withPrefix(new byte[] {'x'}))
                            .forEach(row -> stored.add(new String(row.key(), UTF_8)));
                } else {
                    assertThat(log.size()).as("what slot %d keeps", slot).isLessThanOrEqualTo(1);
                }
            }
        }
        stored.removeAll(unknown);
        assertThat(stored).as("the rows").isEqualTo(present);
    }
}
