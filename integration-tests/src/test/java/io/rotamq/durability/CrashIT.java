package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.Admin;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills a broker process under load at random moments, or cuts the power of its disk, again and
 * again on the same data; {@code scripts/soak/crash} does it some hundred times.
 */
@Timeout(value = 2, unit = TimeUnit.HOURS)
class CrashIT {
    private static final int ROUNDS =
            Integer.getInteger("rotamq.crash.rounds", Boolean.getBoolean("rotamq.full") ? 24 : 2);
    private static final long SEED = Long.getLong("rotamq.crash.seed", 1);

    /** What waits for a session that is away may be all there is. */
    private static final String ROOM = "session.max-queued-messages=1000000";

    /** In which something that comes once too often would have come. */
    private static final Duration QUIET = Duration.ofSeconds(2);

    @TempDir Path temporary;
    private Path data;

    private final Ledger ledger = new Ledger();
    private final Ledger wills = new Ledger();
    private final Notes notes = new Notes();
    private final WillClients willClients = new WillClients(wills);
    private final Random random = new Random(SEED);
    private final List<Author> authors = new ArrayList<>();
    private final List<Reader> readers = new ArrayList<>();
    private final Reader away = new Reader("away", 5, Receiver.ordered("away", ledger));
    private final Reader heir = new Reader("heir", 5, Receiver.unordered("heir", wills));

    @BeforeEach
    void first() {
        data = temporary.resolve("data");
    }

    @Test
    @Tag("C109")
    void whatWasAcknowledgedSurvivesKillsAndQos2ComesOnce() throws Exception {
        for (int i = 0; i < 2; i++) {
            authors.add(new Author("one" + i, 5, 1, ledger));
            authors.add(new Author("two" + i, 5, 2, ledger));
        }
        authors.add(new Author("old1", 4, 1, ledger));
        authors.add(new Author("old2", 4, 2, ledger));
        prepare();
        for (int round = 0; round < ROUNDS; round++) {
            round(round, data);
        }
        check();
    }

    @Test
    @Tag("C108")
    void whatWasAcknowledgedSurvivesPowerCutsAndQos2ComesOnce() throws Exception {
        authors.add(new Author("one", 5, 1, ledger));
        authors.add(new Author("two", 5, 2, ledger));
        authors.add(new Author("old", 4, 2, ledger));
        prepare();
        for (int round = 0; round < Math.ceilDiv(ROUNDS, 3); round++) {
            Path after = temporary.resolve("after" + round);
            round(round, after);
            data = after;
        }
        check();
    }

    private void prepare() throws Exception {
        try (BrokerProcess broker = BrokerProcess.start(data, ROOM, BrokerProcess.ADMINISTERED);
                Admin admin = broker.admin()) {
            admin.rule("keyed", "*", "\"strategy\":\"key_shared\",\"key\":\"client-id\"");
            admin.rule("standby", "*", "\"strategy\":\"failover\"");
            int port = broker.port();
            join(port, "reader", 5, Receiver.ordered("reader", ledger), "t/#");
            join(port, "old", 4, Receiver.ordered("old", ledger), "t/#");
            Receiver group = Receiver.unordered("group", ledger);
            Receiver keyed = Receiver.keyed("keyed", ledger);
            Receiver standby = Receiver.unordered("standby", ledger);
            for (int i = 0; i < 3; i++) {
                int level = i == 0 ? 4 : 5;
                join(port, "worker" + i, level, group, "$share/group/t/#");
                join(port, "keyed" + i, level, keyed, "$share/keyed/t/#");
                join(port, "standby" + i, level, standby, "$share/standby/t/#");
            }
            away.subscribe(port, "t/#");
            heir.subscribe(port, "w/#");
            broker.kill();
        }
    }

    private void join(int port, String name, int level, Receiver receiver, String filter) {
        Reader reader = new Reader(name, level, receiver);
        reader.subscribe(port, filter);
        readers.add(reader);
    }

    /**
     * @param after where the data are after it: elsewhere, if the power is cut and not the process
     *     killed
     */
    private void round(int round, Path after) throws Exception {
        boolean isKilled = after.equals(data);
        try (BrokerProcess broker =
                        isKilled
                                ? BrokerProcess.start(data, ROOM)
                                : BrokerProcess.startToBeCut(data, after, ROOM);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            int port = broker.port();
            endedSessionsStayEnded(port, round);
            notes.check(port);
            List<Future<?>> running = read(threads, port, round % 3 == 1);
            authors.forEach(each -> running.add(threads.submit(() -> each.publish(port))));
            running.add(threads.submit(() -> notes.publish(port)));
            running.add(threads.submit(() -> willClients.die(port)));
            awaitAcknowledged(ledger.acknowledged() + random.nextInt(400));
            if (isKilled) {
                broker.kill();
            } else {
                broker.cut(1 + random.nextInt(50));
            }
            join(running);
        }
        System.out.printf(
                "round %d: %d acknowledged, %d wills%n",
                round, ledger.acknowledged(), wills.acknowledged());
        assertThat(ledger.faults()).as("round " + round).isEmpty();
    }

    private List<Future<?>> read(ExecutorService threads, int port, boolean all) {
        List<Reader> present = new ArrayList<>(readers);
        present.add(heir);
        if (all) {
            present.add(away);
        }
        List<Future<?>> running = new ArrayList<>();
        for (Reader reader : present) {
            reader.receiver().restarted();
            running.add(threads.submit(() -> reader.read(port)));
        }
        return running;
    }

    private static void join(List<Future<?>> running) throws Exception {
        for (Future<?> each : running) {
            each.get(30, TimeUnit.SECONDS);
        }
    }

    /** The moment of the kill is one of the load, not of the clock. */
    private void awaitAcknowledged(int count) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(60))
                .until(() -> ledger.acknowledged() >= count);
    }

    /** A session that a clean start ended before the last kill is not there again. */
    private static void endedSessionsStayEnded(int port, int round) {
        ConnectPacket lasting = ConnectPacket.v5("ended").lasting(100_000);
        try (RawClient client = RawClient.connect(port)) {
            assertThat(client.connect(lasting).sessionPresent()).as("round " + round).isFalse();
        }
        try (RawClient client = RawClient.connect(port)) {
            client.connect(ConnectPacket.v5("ended"));
        }
    }

    private void check() throws Exception {
        try (BrokerProcess broker = BrokerProcess.start(data, ROOM);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            notes.check(broker.port());
            List<Future<?>> running = read(threads, broker.port(), true);
            for (String receiver : List.of("reader", "old", "away", "group", "keyed", "standby")) {
                awaitAll(ledger, receiver);
            }
            willClients.endAll(broker.port());
            awaitAll(wills, "heir");
            Awaitility.await().pollDelay(QUIET).until(() -> true);
            assertThat(broker.stop()).isZero();
            join(running);
        }
        for (String receiver : List.of("reader", "old", "away", "group", "keyed", "standby")) {
            assertThat(ledger.doubled(receiver)).as("twice at " + receiver).isEmpty();
            System.out.println(receiver + ": again " + ledger.repeated(receiver));
        }
        assertThat(wills.doubled("heir")).as("wills that came twice").isEmpty();
        assertThat(ledger.faults()).isEmpty();
        assertThat(ledger.acknowledged()).isPositive();
    }

    private static void awaitAll(Ledger ledger, String receiver) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .untilAsserted(() ->
                        assertThat(ledger.missing(receiver))
                                .as("missing at " + receiver)
                                .isEmpty());
    }
}
