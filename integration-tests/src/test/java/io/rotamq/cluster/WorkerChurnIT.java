package io.rotamq.cluster;

import static io.rotamq.cluster.Balance.eachOnce;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Workers come and go on all nodes under load. */
@Tag("full") // SpreadGroupIT has a shorter one
class WorkerChurnIT {
    private static final int PERCENT = Integer.getInteger("cluster.percent", 10);
    private static final int RATE = 20 * PERCENT;
    private static final int SECONDS = Math.max(4, 60 * PERCENT / 100);
    private static final long SEED = Long.getLong("cluster.seed", 1);
    private static final Duration SOON =
            Duration.ofMillis(Integer.getInteger("cluster.soon", 10_000));

    @TempDir private static Path directory;
    private static ThreeNodes nodes;

    @AutoClose private final Crew crew = new Crew();
    private final Random random = new Random(SEED);
    private final List<Consumer> present = new ArrayList<>();

    /** Who unsubscribed, and what it had by then. */
    private final Map<Consumer, Integer> leavers = new LinkedHashMap<>();

    /** Who joined, and when its SUBACK came. */
    private final Map<Consumer, Long> joiners = new LinkedHashMap<>();

    @BeforeAll
    static void start() {
        nodes = ThreeNodes.start(directory);
    }

    @AfterAll
    static void stop() {
        nodes.close();
    }

    private Consumer join() {
        BrokerNode node = nodes.all().get(random.nextInt(3));
        Consumer worker = crew.member(node, "g");
        present.add(worker);
        return worker;
    }

    @Test
    @Tag("C116")
    @DisplayName("members join, unsubscribe and disconnect under load: nothing lost or doubled")
    void losesAndDoublesNothingWhileWorkersComeAndGo() {
        for (int i = 0; i < SECONDS + 6; i++) {
            join();
        }
        RawClient keeper = nodes.n2.v5();
        keeper.subscribe(SubscribePacket.id(1).filter(crew.topic, 1).identifier(2));
        Consumer plain = crew.take(keeper);
        AtomicBoolean going = new AtomicBoolean(true);
        Feed feed = crew.feed(nodes.n1, "p");
        CompletableFuture<Void> publishing =
                CompletableFuture.runAsync(
                        () -> feed.publish(RATE, going::get), Thread.ofPlatform().daemon()::start);
        for (int second = 0; second < SECONDS; second++) {
            joiners.put(join(), System.nanoTime());
            unsubscribe(present.remove(random.nextInt(present.size() - 1)));
            present.remove(random.nextInt(present.size() - 1)).close();
            Await.elapsed(Duration.ofMillis(700));
        }
        going.set(false);
        publishing.join();
        List<Consumer> workers = new ArrayList<>(crew.consumers());
        workers.remove(plain);
        eachOnce(feed.sent(), workers);
        eachOnce(feed.sent(), plain);
        leavers.forEach((leaver, count) -> assertThat(leaver.count()).isEqualTo(count));
        assertThat(joiners.entrySet())
                .allSatisfy(each -> servedSoon(each.getKey(), each.getValue()));
    }

    private void unsubscribe(Consumer leaver) {
        leaver.ask(client -> client.unsubscribe(crew.filter("g")));
        Await.elapsed(Duration.ofMillis(300)); // what came before UNSUBACK is taken
        leavers.put(leaver, leaver.count());
    }

    private static void servedSoon(Consumer joiner, long since) {
        assertThat(joiner.taken()).isNotEmpty();
        assertThat(Duration.ofNanos(joiner.taken().getFirst().at() - since)).isLessThan(SOON);
    }
}
