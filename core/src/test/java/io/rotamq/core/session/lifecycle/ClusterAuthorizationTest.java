package io.rotamq.core.session.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.ClusterClient;
import io.rotamq.core.ClusterWorld;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.OfflineWorkers;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.RetryPolicy;
import io.rotamq.mqtt.Will;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Permissions and subscription options follow a session from node to node. */
class ClusterAuthorizationTest {
    private static final String GROUP = "$share/g/jobs";

    /** These users may do everything, all others nothing. */
    private final Set<String> allowed = new HashSet<>(List.of("admin", "north"));

    private ClusterWorld world;

    private final class Rules implements Authorizer {
        @Override
        public Decision publish(Identity client, TopicName topic) {
            return decide(client);
        }

        @Override
        public Decision subscribe(Identity client, TopicFilter filter) {
            return decide(client);
        }

        @Override
        public boolean decidesByName() {
            return true;
        }

        private Decision decide(Identity client) {
            return allowed.contains(client.username())
                    ? Decision.ALLOWED
                    : new Decision.Denied("no");
        }
    }

    private void start(long seed, OfflineWorkers offline) {
        GroupSettings groups =
                new GroupSettings(
                        "test",
                        GroupSettings.Choice.DEFAULT,
                        offline,
                        GroupSettings.DEFAULTS.backlog(),
                        100,
                        GroupOptions.DEFAULTS.with(RetryPolicy.IMMEDIATE));
        world = new ClusterWorld(seed, 2, groups, true);
        world.authorizer = new Rules();
        List.of("n1", "n2", "n3").forEach(world::start);
        world.pass(1_000);
    }

    private ClusterClient connect(String node, String id, String user, @Nullable Will will) {
        ClusterClient client = new ClusterClient(world.box(node).node, 0, id);
        client.username = user;
        client.connect(2, 3_600, false, will);
        world.settle();
        return client;
    }

    static IntStream seeds() {
        return IntStream.range(0, Boolean.getBoolean("rotamq.full") ? 1_000 : 30);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void nothingLeaksAndNoJobIsLostWhileUsersRulesAndNodesChange(int seed) {
        Random random = new Random(seed);
        start(seed, seed % 2 == 0 ? OfflineWorkers.KEEP : OfflineWorkers.SKIP);
        ClusterClient admin = connect("n3", "admin", "admin", null).subscribe(GROUP, 1);
        // It never acknowledges, so every job has to reach the admin in the end.
        ClusterClient worker = connect("n1", "w", "north", null).stuck();
        List<ClusterClient> connections = new ArrayList<>(List.of(worker));
        List<String> jobs = new ArrayList<>();
        for (int step = 0; step < 60; step++) {
            switch (random.nextInt(9)) {
                case 0, 1 -> {
                    worker =
                            new ClusterClient(world.box("n" + random.nextInt(1, 4)).node, 0, "w")
                                    .stuck();
                    worker.username = random.nextInt(3) == 0 ? "south" : "north";
                    worker.connect(2, 3_600);
                    connections.add(worker);
                }
                case 2, 3 -> worker.subscribe(GROUP, 1).subscribe("plain", 2);
                case 4 -> worker.drop();
                case 5 -> setNorthAllowed(random.nextInt(3) > 0);
                default -> {
                    jobs.add("job " + step);
                    admin.publish("jobs", 1, jobs.getLast());
                    admin.publish("plain", random.nextInt(3), "plain", random.nextBoolean(), -1);
                }
            }
            world.pass(50);
            List<String> delivered = worker.news();
            if (!allowed.contains(worker.username)) {
                assertThat(delivered).as("step %d", step).isEmpty();
            }
        }
        setNorthAllowed(false);
        // A connection outlives the attempt of another user.
        connections.forEach(ClusterClient::drop);
        world.pass(2_000);

        assertThat(admin.news()).containsExactlyInAnyOrderElementsOf(jobs);
        assertThat(world.boxes()).allMatch(box -> box.node.memoryUsed() == 0);
    }

    private void setNorthAllowed(boolean allow) {
        if (allow) {
            allowed.add("north");
        } else {
            allowed.remove("north");
        }
        world.boxes().forEach(box -> box.node.reauthorize());
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void theNodeThatInheritsAWillAuthorisesIt(boolean killed, boolean stillAllowed) {
        start(1, OfflineWorkers.SKIP);
        ClusterClient witness = connect("n3", "admin", "admin", null).subscribe("will", 1);
        connect(
                "n1",
                "w",
                "north",
                new Will(TopicName.of("will"), new byte[1], 1, false, 20, -1, new byte[0]));

        if (killed) {
            world.kill("n1");
        } else {
            world.stop("n1");
        }
        setNorthAllowed(stillAllowed);
        world.pass(60_000);

        assertThat(witness.news()).hasSize(stillAllowed ? 1 : 0);
        assertThat(world.dropped()).isEqualTo(stillAllowed ? 0 : 1);
    }

    @Test
    void aSubscriptionReplacedJustAfterAMigrationHoldsFromItsSuback() {
        start(1, OfflineWorkers.SKIP);
        connect("n1", "w", "north", null).subscribe("t", 2, 7);
        ClusterClient publisher = connect("n3", "admin", "admin", null);
        // A silent fourth node keeps the old copy of the session subscribed.
        world.start("n4");
        world.pass(1_000);
        world.links.hold("n4", "n1");
        ClusterClient moved = connect("n2", "w", "north", null).subscribe("t", 1, 8);
        world.settle();

        // The copy that the old node forwards overtakes the direct one.
        world.links.hold("n3", "n2");
        publisher.publish("t", 2, "x");
        world.pass(500);
        assertThat(moved.news()).containsExactly("x");
        world.links.release("n3", "n2");
        world.pass(1_000);

        assertThat(moved.terms).containsExactly("1[8]");
    }
}
