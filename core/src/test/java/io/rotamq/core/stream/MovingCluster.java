package io.rotamq.core.stream;

import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.SlotMap.Place;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.move.SlotPlanner;
import java.util.List;
import java.util.Random;

/** A {@link StreamCluster} whose stream moves between slots. */
class MovingCluster extends StreamCluster {
    MovingCluster() {}

    MovingCluster(Random random) {
        super(random);
    }

    static Streams.Change spread(String stream, int slots) {
        return catalog -> catalog.with(catalog.get(stream).with(new SlotMap(slots, List.of())));
    }

    List<Place> places(String stream) {
        return node.streams().slotStatus(stream).places();
    }

    /** Whether the stream has the slots that it asks for, and no move is under way. */
    boolean isInPlace() {
        StreamDefinition stream = node.streams().catalog().find(STREAM).orElseThrow();
        return stream.slots().isSettled() && !SlotPlanner.isDue(stream);
    }

    /** Gives all but the slots and etcd a turn; false if they had nothing to do. */
    boolean runNodes() {
        fillVacancies();
        boolean busy = network.run() > 0;
        for (Instance each : instances.values()) {
            busy |= each.run(0);
            busy |= each.run(1);
        }
        for (StreamClient client : clients) {
            busy |= client.answer();
        }
        return busy;
    }
}
