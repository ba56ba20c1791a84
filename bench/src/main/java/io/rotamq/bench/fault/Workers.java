package io.rotamq.bench.fault;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.bench.fault.history.Event;
import io.rotamq.bench.fault.history.MessageId;
import io.rotamq.bench.fault.history.Subscription;
import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Commands;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The processes of {@code rotamq work} that serve the groups with leases, each on a host of its
 * own. All their commands append to jobs.log, which so has one order for the attempts of all.
 */
final class Workers {
    private static final int PER_GROUP = 2;
    private static final String EXITED = "EXITED ";

    /** During a fault, one job in eight takes longer than the short lease. */
    private static final String COMMAND =
            """
            sequence=$(cat)
            note() { echo "$1 $group $worker $JOB_ID $JOB_TOPIC $sequence $JOB_ATTEMPT" >>jobs.log; }
            group=$1 worker=$2 seconds=0.05
            [ -e long-jobs ] && [ $((JOB_OFFSET % 8)) -eq 0 ] && seconds=8
            trap 'trap "" TERM; note STOPPED; exit 143' TERM
            note BEGAN
            sleep $seconds &
            wait $! || kill -TERM $$
            trap '' TERM
            note RETURNED
            """;

    private static final List<String> JAVA_OPTIONS =
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx64m");

    private final Workspace workspace;
    private final BrokerLauncher launcher;
    private final Testbed testbed;
    private final Path log;
    private final Path longJobs;
    private final List<Worker> all = new ArrayList<>();

    /** Used only by the thread that calls {@link #read}. */
    private long readUpTo;

    /** Starts workers for those of the subscriptions that have no members among the clients. */
    Workers(Workspace workspace, Path root, Testbed testbed, List<Subscription> subscriptions)
            throws IOException {
        this.workspace = workspace;
        this.testbed = testbed;
        launcher =
                BrokerLauncher.ofClasses(root, Commands.classPath()).withJavaOptions(JAVA_OPTIONS);
        log = Files.createFile(workspace.directory().resolve("jobs.log"));
        longJobs = workspace.directory().resolve("long-jobs");
        Files.writeString(workspace.directory().resolve("job.sh"), COMMAND);
        for (Subscription group : subscriptions) {
            for (int i = 0; i < PER_GROUP && group.members() == 0; i++) {
                all.add(new Worker(group, all.size(), testbed.addHost()));
            }
        }
        resume();
    }

    /** Until {@link #resume}, so that verifying a round does not wait for further ones. */
    void beginLongJobs() throws IOException {
        Files.createFile(longJobs);
    }

    /** The workers stay away from a fault that would undo their results, until {@link #resume}. */
    void begin(Fault fault) throws IOException {
        if (fault.losesLatestWrites()) {
            all.forEach(Worker::signalStop);
            for (Worker worker : all) {
                worker.awaitExit();
            }
        }
    }

    /**
     * Cuts some workers off until the network heals, and kills some of those with a short lease.
     * Returns what it has done.
     */
    List<String> disturb(Random random) throws IOException {
        List<String> done = new ArrayList<>();
        for (Worker worker : all) {
            int lot = random.nextInt(6);
            if (lot < 2) {
                testbed.cutFromNodes(worker.host);
                done.add("CUT " + worker.name());
            } else if (lot == 2 && !worker.group.leaseOutlastsFaults()) {
                worker.kill();
                done.add("SIGKILL " + worker.name());
            }
        }
        return done;
    }

    /** Starts those that a round has ended. One that has exited by itself fails the run. */
    void resume() throws IOException {
        Files.deleteIfExists(longJobs);
        for (Worker worker : all) {
            worker.ensureRunning();
        }
    }

    /** The events of the lines that are new in the log. */
    List<Event> read() {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(readUpTo);
            String text = new String(in.readAllBytes(), UTF_8);
            String whole = text.substring(0, text.lastIndexOf('\n') + 1);
            readUpTo += whole.getBytes(UTF_8).length;
            return whole.lines().map(Workers::parse).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Event parse(String line) {
        if (line.startsWith(EXITED)) {
            return new Event.WorkerExited(line.substring(EXITED.length()));
        }
        List<String> fields = Commands.words(line);
        return new Event.Attempt(
                Event.Attempt.Stage.valueOf(fields.get(0)),
                fields.get(1),
                fields.get(2),
                fields.get(3),
                new MessageId(fields.get(4), Long.parseLong(fields.get(5))),
                Integer.parseInt(fields.get(6)));
    }

    private final class Worker {
        final Subscription group;
        final Network.Host host;
        private final int number;
        private int starts;

        /** Null while it is meant to be down. */
        private @Nullable Child process;

        Worker(Subscription group, int number, Network.Host host) {
            this.group = group;
            this.number = number;
            this.host = host;
        }

        /** That of its latest process. */
        String name() {
            return "W" + (number + 1) + "." + starts;
        }

        void ensureRunning() throws IOException {
            if (process == null) {
                starts++;
                process = workspace.spawn("W" + (number + 1), command());
            } else if (!process.isAlive()) {
                throw process.exited();
            }
        }

        private List<String> command() {
            String nodes =
                    IntStream.range(0, Testbed.NODES)
                            .mapToObj(i -> testbed.node(number + i).address().toString())
                            .collect(Collectors.joining(","));
            return launcher.through(host.wrapper())
                    .command(
                            Commands.words("work --concurrency=12 --keep-alive=4s"),
                            "--drain-timeout=5m",
                            "--broker=" + nodes,
                            "--group=" + group.name(),
                            Commands.words("-- sh job.sh"),
                            group.name(),
                            name());
        }

        void signalStop() {
            if (process != null) {
                process.handle().destroy();
            }
        }

        void awaitExit() throws IOException {
            if (process != null) {
                process.awaitExit();
                noteExit();
            }
        }

        void kill() throws IOException {
            if (process != null) {
                process.kill();
                noteExit();
            }
        }

        private void noteExit() throws IOException {
            process = null;
            Files.writeString(log, EXITED + name() + "\n", StandardOpenOption.APPEND);
        }
    }
}
