package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Commands;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A group of its own at a broker, plain or durable, with the commands that an operator uses. */
public final class Pool {
    public enum Kind {
        PLAIN,
        DURABLE
    }

    public final String name = Fresh.topic();
    public final String filter = "$share/" + name + "/" + name + "/#";

    private final TestBroker broker;
    private final String admin;

    /**
     * @param options of {@code rotamq groups set}
     */
    public Pool(TestBroker broker, Kind kind, String... options) {
        this.broker = broker;
        try (var client = broker.admin()) {
            admin = client.url();
        }
        if (kind == Kind.DURABLE) {
            rotamq("streams", "create", name, "--topic", name + "/#", "--partitions=1");
            // With max-attempts alone, that number decides when a job is given up.
            List<String> attempts =
                    Stream.of(options).filter(each -> each.startsWith("--max-attempts=")).toList();
            rotamq("streams", "subscribe", name, name, "--type=shared", attempts);
        }
        if (options.length > 0) {
            set(options);
        }
    }

    /** Makes a plain one durable, with these options of {@code rotamq groups create}. */
    public Pool create(Object... options) {
        rotamq("groups", "create", name, name + "/#", Commands.of(options));
        return this;
    }

    public void set(String... options) {
        rotamq("groups", "set", "--share", name, List.of(options));
    }

    public String rotamq(Object... arguments) {
        return Cli.output(
                Commands.of(Commands.of(arguments), "--admin", admin).toArray(String[]::new));
    }

    /** The numbers from {@code from} up to {@code to}, as jobs. */
    public static List<String> jobs(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    /** All by one publisher, to one topic. */
    public void publish(List<String> jobs) {
        try (RawClient publisher = broker.client(ConnectPacket.v5(name))) {
            jobs.forEach(job -> publisher.publish(name + "/a", job, 1));
        }
    }

    /** To so many topics in turn, whose second level is their number. */
    public void publishInTurn(int topics, List<String> jobs) {
        try (RawClient publisher = broker.client(ConnectPacket.v5(name))) {
            for (int i = 0; i < jobs.size(); i++) {
                publisher.publish(name + "/" + i % topics, jobs.get(i), 1);
            }
        }
    }

    /** Does not wait for it to join. */
    public RunningWork workByName(Object... arguments) {
        return new RunningWork(broker.port(), "--group=" + name, arguments);
    }

    /** Runs a runner until the group is empty, and returns its log. */
    public String drain(Object... arguments) {
        try (RunningWork work = workByName("--until-empty", Commands.of(arguments))) {
            assertThat(work.exitStatus()).as(work::log).isZero();
            return work.log();
        }
    }

    public RunningWork work(Object... arguments) {
        return new RunningWork(broker.port(), filter, arguments).awaitSubscribed();
    }

    public void awaitDeadLetter(String text) {
        eventually(() ->
                assertThat(
                                Cli.run(
                                                "groups",
                                                "dead-letters",
                                                filter,
                                                "--json",
                                                "--admin",
                                                admin)
                                        .out())
                        .contains(text));
    }
}
