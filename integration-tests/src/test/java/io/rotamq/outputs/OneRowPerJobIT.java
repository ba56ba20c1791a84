package io.rotamq.outputs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.FreePort;
import io.rotamq.worker.testkit.Postgres;
import io.rotamq.workers.runner.RunningWork;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Redrives, skips, seeks, replays, rebuilds, restores of either side and kills come in a seeded
 * order, and each row is compared with a model. {@code -Drotamq.seed} chooses other orders.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class OneRowPerJobIT {
    private static final long SEED = Long.getLong("rotamq.seed", 1);
    private static final int KEYS = 3;

    /** A job's number is its payload. The table {@code fault} says which fail, and how. */
    private static final String SCHEMA =
            """
            CREATE TABLE job (serial serial, key text, n int);
            CREATE TABLE fault (number int, code text);
            CREATE FUNCTION checked(n int) RETURNS int LANGUAGE plpgsql AS $$
            DECLARE failure text := (SELECT code FROM fault WHERE number = n);
            BEGIN
              IF failure IS NOT NULL THEN RAISE 'job % fails', n USING ERRCODE = failure; END IF;
              RETURN n;
            END $$
            """;

    private static final String SQL = "INSERT INTO job (key, n) VALUES (:key, checked(:payload))";

    private enum Event {
        REFUSE,
        REDRIVE,
        SKIP,
        SEEK_BACK,
        SEEK_FORWARD,
        REPLAY,
        REBUILD,
        RESTORE_DATABASE,
        RESTORE_BROKER,
        RESTORE_BOTH,
        KILL_RUNNER,
        KILL_BROKER
    }

    @TempDir private Path directory;

    private final int port = FreePort.take();
    private final List<Child> working = new ArrayList<>();
    private final List<Event> history = new ArrayList<>();
    private Random random;
    private RunnerProcesses runners;
    private BrokerProcess broker;
    private DatabasePool pool;
    private int published;
    private int restores;
    private int rebuilds;

    // The model, by the numbers of jobs.
    private final Set<Integer> inStream = new TreeSet<>();
    private final Set<Integer> due = new TreeSet<>();

    /** Those that were passed over, which may be applied late. */
    private final Set<Integer> passedOver = new TreeSet<>();

    @AfterEach
    void stop() throws IOException {
        System.err.println(history + "\n" + runners.logs());
        runners.close();
        broker.kill();
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    void throughEachEvent(String type) throws Exception {
        run(type, SEED, 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"failover", "key_shared"})
    @Tag("full")
    void throughEachEventThreeTimes(String type) throws Exception {
        run(type, SEED + 1, 3);
    }

    private void run(String type, long seed, int times) throws Exception {
        random = new Random(seed * 31 + type.length());
        runners = new RunnerProcesses(directory);
        startBroker();
        pool = new DatabasePool(port, broker.admin(), Postgres.shared().newSchema());
        pool.execute(SCHEMA).create(type, 2);
        startRunners();
        List<Event> events = new ArrayList<>();
        IntStream.range(0, times).forEach(_ -> events.addAll(List.of(Event.values())));
        Collections.shuffle(events, random);
        events.addFirst(Event.REFUSE);
        for (Event event : events) {
            history.add(event);
            inject(event);
            due.addAll(publish());
            compare();
        }

        // Whatever was passed over can still be had, and nothing comes twice.
        seek("earliest");
        pool.awaitNoLag();
        redrive();
        due.addAll(inStream);
        compare();
        rebuild();
        compare();
    }

    private void inject(Event event) throws Exception {
        switch (event) {
            case REFUSE -> publishFailing("23514");
            case REDRIVE -> redrive();
            case SKIP -> skip();
            case SEEK_BACK -> {
                due.addAll(publish());
                seek("earliest");
            }
            case SEEK_FORWARD -> {
                pool.rotamq("groups", "pause", pool.name);
                passedOver.addAll(publish());
                seek("latest");
                pool.rotamq("groups", "resume", pool.name);
            }
            case REPLAY -> {
                due.addAll(publish());
                pool.rotamq("groups", "replay", pool.name, "--since=1h");
            }
            case REBUILD -> rebuild();
            case RESTORE_DATABASE -> {
                due.addAll(publish());
                pool.saveDatabase();
                due.addAll(publish());
                pool.awaitNoLag();
                restoreDatabase();
            }
            case RESTORE_BROKER -> restoreBroker(false);
            case RESTORE_BOTH -> restoreBroker(true);
            case KILL_RUNNER -> {
                due.addAll(publish());
                startRunners();
            }
            case KILL_BROKER -> {
                due.addAll(publish());
                broker.kill();
                startBroker();
            }
        }
    }

    /** More than 32 jobs of a key take only a few rounds. */
    private List<Integer> publish() {
        List<Integer> numbers =
                IntStream.rangeClosed(published + 1, published + 45).boxed().toList();
        published = numbers.getLast();
        pool.publish(numbers.stream().map(n -> pool.packet("k" + n % KEYS, "" + n)).toList());
        inStream.addAll(numbers);
        return numbers;
    }

    private void publishFailing(String code) throws Exception {
        int bad = published + 1 + random.nextInt(20);
        pool.execute("INSERT INTO fault VALUES (%d, '%s')".formatted(bad, code));
        passedOver.add(bad);
        due.addAll(publish());
        due.remove(bad);
    }

    private void skip() throws Exception {
        publishFailing("P0001");
        RunningWork.eventually(() -> {
            pool.rotamq("groups", "jobs", pool.name, "--skip=all");
            assertThat(pool.lag()).isZero();
        });
        pool.execute("DELETE FROM fault WHERE code = 'P0001'");
    }

    private void redrive() throws Exception {
        pool.execute("DELETE FROM fault").redrive();
    }

    private void seek(String position) {
        pool.rotamq("groups", "seek", pool.name, position, "--yes");
    }

    private void rebuild() throws Exception {
        working.forEach(Child::kill);
        pool.execute("TRUNCATE job; DELETE FROM fault");
        seek("earliest");
        rebuilds++;
        due.clear();
        due.addAll(inStream);
        startRunners();
    }

    /** Under running runners, or under new ones that only the broker can tell. */
    private void restoreDatabase() throws Exception {
        boolean restart = random.nextBoolean();
        if (restart) {
            working.forEach(Child::kill);
        }
        pool.restoreDatabase();
        if (restart) {
            startRunners();
        }
    }

    /** The database goes back further than the broker, if at all. */
    private void restoreBroker(boolean withDatabase) throws Exception {
        pool.saveDatabase();
        due.addAll(publish());
        Path backup = directory.resolve("backup-" + restores);
        pool.rotamq("backup", backup);
        List<Integer> lost = publish();
        pool.awaitNoLag();
        broker.kill();
        lost.forEach(inStream::remove);
        if (withDatabase) {
            pool.restoreDatabase();
        } else {
            due.addAll(lost);
        }
        restores++;
        Cli.output("restore", backup.toString(), "--data", data().toString());
        startBroker();
    }

    /**
     * Each due job is one row, in the order of its key, and one that was passed over at most one.
     */
    private void compare() throws Exception {
        pool.awaitNoLag();
        List<Integer> rows =
                pool.column("SELECT n FROM job ORDER BY serial").stream()
                        .map(Integer::valueOf)
                        .toList();
        assertThat(rows).as("rows after %s", history).doesNotHaveDuplicates().containsAll(due);
        assertThat(rows.stream().filter(n -> !due.contains(n))).isSubsetOf(passedOver);
        for (int key = 0; key < KEYS; key++) {
            int wanted = key;
            assertThat(rows.stream().filter(n -> n % KEYS == wanted && !passedOver.contains(n)))
                    .as("order after %s", history)
                    .isSorted();
        }
    }

    private Path data() {
        return directory.resolve("data-" + restores);
    }

    private void startBroker() throws IOException {
        broker = BrokerProcess.start(data(), BrokerProcess.ADMINISTERED, "mqtt.port=" + port);
        if (pool != null) {
            pool = pool.at(port, broker.admin());
        }
    }

    /** Kills those that run. */
    private void startRunners() throws IOException {
        working.forEach(Child::kill);
        working.clear();
        for (int i = 1 + random.nextInt(2); i > 0; i--) {
            working.add(
                    runners.start(
                            pool.arguments(
                                    pool.url,
                                    "--sql",
                                    SQL,
                                    "--batch=10",
                                    "--checkpoint=" + rebuilds)));
        }
    }
}
