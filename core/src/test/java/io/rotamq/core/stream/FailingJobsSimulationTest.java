package io.rotamq.core.stream;

import static io.rotamq.core.stream.JobOrderChecker.require;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.rotamq.core.durablegroup.parking.ParkingPolicy;
import io.rotamq.core.durablegroup.seek.SeekRequest;
import io.rotamq.core.job.request.JobFilter;
import io.rotamq.core.job.request.JobRequest;
import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.port.Log;
import io.rotamq.core.port.MemoryLog;
import io.rotamq.core.stream.JobOrderChecker.Place;
import io.rotamq.core.stream.StreamClient.Seen;
import io.rotamq.core.stream.log.RowTable;
import io.rotamq.core.stream.model.Callback;
import io.rotamq.core.stream.model.GroupStatus;
import io.rotamq.core.stream.model.GroupType;
import io.rotamq.core.stream.model.Position;
import io.rotamq.core.stream.model.Retention;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.model.StreamStatus;
import io.rotamq.core.stream.purge.PurgeRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Seeded runs that mix outages, poison jobs, skips, redrives, seeks, replays, purges, crashes,
 * elections and moves, with thresholds so low that jobs are parked and keys evicted all the time.
 * Repeat one run with {@code -Dstream.seed=N}.
 */
class FailingJobsSimulationTest {
    private static final int SEEDS =
            Integer.getInteger("stream.seeds", Boolean.getBoolean("rotamq.full") ? 100 : 3);

    private static final int ACTIONS = 2_500;
    private static final int ATTEMPTS = 3;
    private static final long RETRY_FOR = 12_000;

    /** What is wrong with the broker, its disk or its options, unknown to the checks. */
    enum Planted {
        NONE,
        /** A crash loses the rows of parked jobs. */
        PARKED_JOBS_LOST,
        /** A crash brings back the rows of parked jobs that have finished. */
        FINISHED_JOBS_RETURN,
        KEYS_DO_NOT_WAIT,
        LITTLE_PATIENCE
    }

    @ParameterizedTest
    @CsvSource({"KEY_SHARED,false", "KEY_SHARED,true", "SHARED,false", "SHARED,true"})
    void keepsOrderGivesNothingUpEarlyAndLosesNothing(GroupType type, boolean cluster) {
        Integer only = Integer.getInteger("stream.seed");
        int withParkedJobs = 0;
        for (int seed : only == null ? IntStream.range(0, SEEDS).toArray() : new int[] {only}) {
            try {
                withParkedJobs += new Run(type, cluster, Planted.NONE, seed).play() ? 1 : 0;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(type + ", seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertThat(withParkedJobs).isGreaterThan(only == null ? SEEDS / 2 : -1);
    }

    @ParameterizedTest
    @CsvSource({
        "PARKED_JOBS_LOST,lost",
        "FINISHED_JOBS_RETURN,out of order",
        "KEYS_DO_NOT_WAIT,out of order",
        "LITTLE_PATIENCE,given up early"
    })
    void findsAPlantedFault(Planted fault, String finding) {
        assertThatThrownBy(
                        () -> {
                            for (int seed = 0; seed < 20; seed++) {
                                new Run(GroupType.KEY_SHARED, false, fault, seed).play();
                            }
                        })
                .isInstanceOf(AssertionError.class)
                .hasMessageStartingWith(finding + ": ");
    }

    private static final class Run {
        private final GroupType type;
        private final Planted planted;
        private final Random random;
        private final StreamWorld world;
        private final int partitions;
        private final int keys;
        private final int maxRunning;
        private final int seed;
        private final JobOrderChecker checker = new JobOrderChecker();
        private final List<StreamClient> publishers = new ArrayList<>();
        private final List<StreamClient> workers = new ArrayList<>();
        private final Set<String> poison = new HashSet<>();
        private final List<Place> failed = new ArrayList<>();

        /** The keys that get no new job, since their purge has not been confirmed. */
        private final Set<String> purging = new HashSet<>();

        private final List<String> published = new ArrayList<>();
        private final Map<String, List<Log.RowChange>> oldRows = new HashMap<>();
        private long groupId;
        private long outageEnd;
        private long epoch;
        private boolean parked;

        Run(GroupType type, boolean cluster, Planted planted, int seed) {
            this.type = type;
            this.planted = planted;
            this.seed = seed;
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            world =
                    cluster
                            ? new MovingCluster(random)
                            : new StreamWorld(2, pick(List.of(1, 1 << 20)));
            partitions = 1 + random.nextInt(3);
            keys = 6 + random.nextInt(30);
            maxRunning = random.nextInt(3) == 0 ? 2 + random.nextInt(6) : 0;
            world.limitParking(
                    new ParkingPolicy.Limits(
                            1 + random.nextInt(10),
                            pick(List.of(48, 2 << 20)),
                            pick(List.of(0, 2, 100_000)),
                            1_000_000));
        }

        /** Returns whether retention was seen to have passed a parked job. */
        boolean play() {
            declare();
            for (int i = 0; i < ACTIONS; i++) {
                act(random.nextInt(1_000));
                for (int steps = random.nextInt(40); steps > 0; steps--) {
                    world.step(random, "");
                }
            }
            drain();
            publishers.forEach(each -> checker.checkNoneLost(each.confirmed));
            checker.checkNoneGivenUpEarly(world.deadLetters(), ATTEMPTS, RETRY_FOR);
            if (type == GroupType.KEY_SHARED) {
                checker.checkOrder();
            }
            for (MemoryLog log : world.logs.values()) {
                require(parkedRows(log).isEmpty(), "rows are left", parkedRows(log).size());
            }
            return parked;
        }

        private void declare() {
            GroupOptions options =
                    StreamWorld.withAffinity(StreamWorld.policy(0, ATTEMPTS), type, seed)
                            .with(
                                    GroupOption.RETRY_FOR,
                                    planted == Planted.LITTLE_PATIENCE ? RETRY_FOR / 2 : RETRY_FOR)
                            .with(GroupOption.RETRY_DELAY, pick(List.of(100L, 1_200L)))
                            .with(GroupOption.MAX_RUNNING, maxRunning)
                            .with(GroupOption.KEEP, pick(List.of(0L, 3_000L)))
                            .with(
                                    GroupOption.MAX_RATE,
                                    new DeliveryRate(pick(List.of(0, 0, 40)), 1_000));
            world.declare(
                    StreamWorld.stream(
                            partitions,
                            new Retention(0, 0, 0, true),
                            StreamWorld.group(
                                    "billing",
                                    planted == Planted.KEYS_DO_NOT_WAIT ? GroupType.SHARED : type,
                                    options)));
            groupId = world.status().definition().id();
        }

        private void act(int lot) {
            if (lot < 230) {
                publish();
            } else if (lot < 600) {
                open(workers).forEach(this::answerSome);
            } else if (lot < 850) {
                world.tick(random.nextInt(200));
            } else if (lot < 940) {
                world.settle();
                join();
            } else if (lot < 970) {
                operate(random.nextInt(35));
            } else if (lot < 980 && !open(workers).isEmpty()) {
                pick(open(workers)).cut();
            } else if (lot < 982) {
                outageEnd = world.now + random.nextInt(2 * (int) RETRY_FOR / 3);
            } else if (lot < 990) {
                observe();
            } else if (world instanceof StreamCluster cluster) {
                fail(
                        cluster,
                        pick(StreamCluster.NAMES),
                        random.nextInt(StreamCluster.NAMES.size()));
            } else if (lot < 994) {
                plantInRows();
                world.crash();
            }
        }

        private void publish() {
            if (open(publishers).isEmpty()) {
                publishers.add(connect("p" + publishers.size(), 1));
            }
            StreamClient publisher = open(publishers).getFirst();
            String key = "k" + random.nextInt(keys);
            if (publisher.connected
                    && publisher.unconfirmed.size() < 30
                    && !purging.contains(key)) {
                String job = world.next(key);
                published.add(job);
                if (random.nextInt(40) == 0) {
                    poison.add(job);
                }
                publisher.publish("orders/" + key, job, 1, -1);
            }
        }

        private StreamClient connect(String id, int window) {
            return world instanceof StreamCluster cluster
                    ? cluster.open(id, window, 0)
                    : world.connect(id, window, 0);
        }

        private void join() {
            open(workers).stream()
                    .filter(each -> each.connected && each.subacks.isEmpty())
                    .forEach(each -> each.subscribe(StreamWorld.GROUP, 1));
            if (open(workers).size() < 3) {
                StreamClient worker = connect("w" + workers.size(), 1 + random.nextInt(8));
                worker.observer = this::started;
                workers.add(worker);
            }
        }

        private void started(Seen job) {
            checker.started(job, world.wall());
            int running = open(workers).stream().mapToInt(each -> each.unanswered.size()).sum();
            require(maxRunning == 0 || running < maxRunning, "too many run", job.payload());
        }

        private void answerSome(StreamClient worker) {
            for (Seen job : List.copyOf(worker.unanswered)) {
                if (random.nextInt(3) > 0) {
                    boolean success = world.now >= outageEnd && !poison.contains(job.payload());
                    checker.answered(job, success, world.wall());
                    worker.answer(job, success);
                    if (!success) {
                        failed.add(Place.of(job));
                    }
                }
            }
        }

        /** An operator does not wait for the answer, and may be refused. */
        private void operate(int lot) {
            Streams streams = world.node.streams();
            try {
                if (lot < 2) {
                    Position to = pick(List.of(Position.EARLIEST, new Position.Time(1)));
                    Runnable confirmed = checker.askedToSeek(world.wall());
                    streams.seek(
                            StreamWorld.STREAM,
                            StreamWorld.group(),
                            null,
                            to,
                            Callback.of(_ -> confirmed.run(), _ -> {}));
                } else if (lot >= 33) {
                    purge(streams, "k" + random.nextInt(keys));
                } else if (lot >= 30) {
                    Position since = new Position.Time(world.wall() - random.nextInt(5_000));
                    Runnable confirmed = checker.askedToSeek(world.wall());
                    streams.move(
                            StreamWorld.STREAM,
                            StreamWorld.group(),
                            null,
                            SeekRequest.replay(since),
                            Callback.of(_ -> confirmed.run(), _ -> {}));
                } else if (lot < 8) {
                    poison.removeIf(_ -> random.nextInt(4) == 0);
                    checker.askedToRedrive(world.wall());
                    Redrives.start(streams, 3, ignored());
                } else if (lot < 10 && world instanceof StreamCluster) {
                    int slots = 1 + random.nextInt(partitions);
                    streams.change(MovingCluster.spread(StreamWorld.STREAM, slots), ignored());
                } else if (!failed.isEmpty()) {
                    Place job =
                            pick(failed.subList(Math.max(0, failed.size() - 10), failed.size()));
                    JobRequest.Action action = JobRequest.Action.RETRY;
                    if (lot < 20) {
                        checker.askedToSkip(job);
                        action = JobRequest.Action.SKIP;
                    }
                    JobRequest request =
                            new JobRequest(
                                    action, groupId, JobFilter.ALL, List.of(job.offset()), 0, 1);
                    streams.jobs(StreamWorld.STREAM, job.partition(), request, ignored());
                }
            } catch (StreamException _) {
                // Its node has just started.
            }
        }

        private void purge(Streams streams, String key) throws StreamException {
            if (!purging.add(key)) {
                return;
            }
            checker.askedToPurge(
                    published.stream().filter(job -> job.startsWith(key + ":")).toList());
            streams.purge(
                    StreamWorld.STREAM,
                    io.rotamq.core.stream.Stream.partitionOf(key, partitions),
                    new PurgeRequest(key, List.of(), 0, Long.MAX_VALUE, null, false),
                    Callback.of(
                            reply -> {
                                purging.remove(key);
                                checker.purged(
                                        key, Math.min(reply.next(), reply.end()), world.wall());
                            },
                            _ -> {}));
        }

        private void fail(StreamCluster cluster, String node, int slot) {
            int lot = random.nextInt(10);
            if (lot < 3 || !cluster.slots.hasStarted(node)) {
                cluster.slots.tellDeposed();
            } else if (lot < 5 && cluster.slots.leader(slot) != null) {
                cluster.slots.transfer(slot, node);
            } else if (lot < 8) {
                cluster.slots.elect(slot, node);
            } else {
                cluster.kill(node);
                cluster.start(node);
            }
        }

        private void observe() {
            Callback<StreamStatus> then =
                    Callback.of(status -> parked |= hasParkedJobs(status), _ -> {});
            try {
                world.node.streams().status(StreamWorld.STREAM, then);
            } catch (StreamException _) {
                // Its node has just started.
            }
            if (planted == Planted.FINISHED_JOBS_RETURN) {
                world.logs.forEach((name, log) -> oldRows.put(name, parkedRows(log)));
            }
        }

        private static boolean hasParkedJobs(StreamStatus status) {
            return status.groups().stream()
                    .flatMap(each -> each.partitions().stream())
                    .anyMatch(progress ->
                            status.partitions().stream()
                                    .filter(each -> each.partition() == progress.partition())
                                    .anyMatch(each -> progress.position() < each.start()));
        }

        private void plantInRows() {
            if (planted == Planted.PARKED_JOBS_LOST) {
                world.logs
                        .values()
                        .forEach(log ->
                                change(
                                        log,
                                        List.of(
                                                new Log.RowChange.DeleteRange(
                                                        RowTable.PARKED_OFFSET.all()),
                                                new Log.RowChange.DeleteRange(
                                                        RowTable.PARKED_RECORD.all()))));
            }
            oldRows.forEach((name, rows) -> change(world.logs.get(name), rows));
        }

        private void change(MemoryLog log, List<Log.RowChange> rows) {
            Log.Answer answer =
                    new Log.Answer() {
                        @Override
                        public void done(long offset) {}

                        @Override
                        public void refused(Log.Refusal refusal) {
                            throw new IllegalStateException(refusal.toString());
                        }
                    };
            epoch += 10;
            log.takeover(epoch, answer);
            log.append(epoch, new Log.Append(List.of(), Map.of(), rows), answer);
            log.run();
        }

        private static List<Log.RowChange> parkedRows(MemoryLog log) {
            return Stream.of(RowTable.PARKED_OFFSET, RowTable.PARKED_RECORD, RowTable.EVICTED_KEY)
                    .<Log.RowChange>flatMap(table -> log.rows(table.all()).stream())
                    .toList();
        }

        /** The service is back and the poison is fixed; then all dead letters are redriven. */
        private void drain() {
            outageEnd = 0;
            poison.clear();
            if (world instanceof MovingCluster cluster) {
                cluster.slots.tellDeposed();
                world.pass(4_000);
                world.await(cluster::isInPlace);
            }
            do {
                work();
            } while (!Redrives.run(world, 1_000).decided().isEmpty());
            world.pass(500);
        }

        private void work() {
            for (int round = 0; round < 600; round++) {
                join();
                for (int i = 0; i < 10; i++) {
                    open(workers).forEach(this::answerSome);
                    world.settle();
                }
                world.pass(150);
                GroupStatus status = world.status();
                if (status.lag() == 0 && status.partitions().size() == partitions) {
                    return;
                }
            }
            require(false, "stuck", world.status().partitions());
        }

        private static <T> Callback<T> ignored() {
            return Callback.of(_ -> {}, _ -> {});
        }

        private static List<StreamClient> open(List<StreamClient> all) {
            return all.stream().filter(each -> !each.isClosed()).toList();
        }

        private <T> T pick(List<T> items) {
            return items.get(random.nextInt(items.size()));
        }
    }
}
