package io.rotamq.core.store.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.Node;
import io.rotamq.core.NodeInternals;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.MemoryStore;
import io.rotamq.core.port.Ports;
import io.rotamq.core.port.Store;
import io.rotamq.core.store.DeliveryRecord;
import io.rotamq.core.store.SessionSnapshot;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Whatever commands a session was given, the replay of its records makes the same session. */
class ReplayTest {
    private static final Clock CLOCK = () -> 1;
    private static final List<String> IDS = List.of("a", "b", "c");
    private static final List<String> FILTERS = List.of("t/0", "t/+", "#", "$share/g/t/#");

    private MemoryStore store;
    private Node live;

    @Test
    void recoveryArrivesWhereTheCommandsDid() {
        Set<DeliveryRecord.Stage> stages = EnumSet.noneOf(DeliveryRecord.Stage.class);
        for (int seed = 0; seed < 1_000; seed++) {
            store = new MemoryStore();
            live = recovered(store);
            play(new Random(seed));
            Node again = recovered(store.crash());
            for (String id : IDS) {
                SessionSnapshot expected = state(live, id);
                assertThat(lines(state(again, id)))
                        .as("%s with seed %d", id, seed)
                        .isEqualTo(lines(expected));
                expected.deliveries().forEach(each -> stages.add(each.stage()));
            }
        }
        assertThat(stages).containsExactly(DeliveryRecord.Stage.values());
    }

    private void play(Random random) {
        // Keeps the group from ending.
        ClusterClient anchor = connect("anchor", random).subscribe(FILTERS.getLast(), 1);
        anchor.drop();
        List<ClusterClient> clients =
                new ArrayList<>(IDS.stream().map(id -> connect(id, random)).toList());
        for (int step = random.nextInt(120); step > 0; step--) {
            int who = random.nextInt(IDS.size());
            ClusterClient client = clients.get(who);
            String filter = FILTERS.get(random.nextInt(FILTERS.size()));
            switch (random.nextInt(12)) {
                case 0 -> clients.set(who, connect(IDS.get(who), random));
                case 1 -> client.drop();
                case 2, 3 -> client.subscribe(filter, random.nextInt(3), random.nextInt(5));
                case 4 -> client.unsubscribe(filter);
                case 5, 6 ->
                        client.unacknowledged().stream()
                                .findFirst()
                                .ifPresent(_ -> client.acknowledgeOne());
                default ->
                        client.publish(
                                "t/" + random.nextInt(3),
                                random.nextInt(3),
                                "m" + step,
                                random.nextInt(5) == 0,
                                -1);
            }
            settle();
        }
    }

    private ClusterClient connect(String id, Random random) {
        ClusterClient client = new ClusterClient(live, 0, id).stuck();
        client.completing = random.nextBoolean();
        client.connect(
                1 + random.nextInt(4), 1 + random.nextInt(100), random.nextInt(5) == 0, null);
        settle();
        return client;
    }

    private void settle() {
        do {
            live.shard(0).run();
            live.shard(0).flush();
        } while (store.run() > 0 || NodeInternals.hasMail(live.shard(0)));
    }

    private static Node recovered(MemoryStore store) {
        Ports ports =
                new Ports(CLOCK, _ -> {}, Authenticator.ACCEPT_ALL, Authorizer.ALLOW_ALL, store);
        Node node = new Node(CoreSettings.defaults(1), ports, 1, null);
        node.recover(Store.Progress.NONE);
        return node;
    }

    /** Taken from memory, as for another node. */
    private static SessionSnapshot state(Node node, String id) {
        return NodeInternals.lifecycle(node.shard(0))
                .find(id)
                .session()
                .transfer()
                .snapshot(CLOCK, null, List.of());
    }

    private static List<String> lines(SessionSnapshot state) {
        HexFormat hex = HexFormat.of();
        return state.items().stream()
                .map(item ->
                        item.kind()
                                + " "
                                + hex.formatHex(item.key())
                                + " "
                                + hex.formatHex(item.value()))
                .sorted()
                .toList();
    }
}
