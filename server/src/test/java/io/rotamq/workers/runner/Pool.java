package io.rotamq.workers.runner;

import static io.rotamq.workers.runner.RunningWork.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.launcher.Commands;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.util.List;
import java.util.stream.IntStream;

/** A group of its own at a broker, plain or durable, with the commands that an operator uses. */
final class Pool {
    enum Kind {
        PLAIN,
        DURABLE
    }

    final String name = Fresh.topic();
    final String filter = "$share/" + name + "/" + name + "/#";

    private final TestBroker broker;
    private final String admin;

    /**
     * @param options of {@code rotamq groups set}
     */
    Pool(TestBroker broker, Kind kind, String... options) {
        this.broker = broker;
        try (var client = broker.admin()) {
            admin = client.url();
        }
        if (kind == Kind.DURABLE) {
            rotamq("streams", "create", name, "--topic", name + "/#", "--partitions=1");
            rotamq("streams", "subscribe", name, name, "--type=shared");
        }
        if (options.length > 0) {
            set(options);
        }
    }

    void set(String... options) {
        rotamq("groups", "set", "--share", name, List.of(options));
    }

    String rotamq(Object... arguments) {
        return Cli.output(
                Commands.of(Commands.of(arguments), "--admin", admin).toArray(String[]::new));
    }

    /** The numbers from {@code from} up to {@code to}, as jobs. */
    static List<String> jobs(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    /** All by one publisher, to one topic. */
    void publish(List<String> jobs) {
        try (RawClient publisher = broker.client(ConnectPacket.v5(name))) {
            jobs.forEach(job -> publisher.publish(name + "/a", job, 1));
        }
    }

    RunningWork work(Object... arguments) {
        return new RunningWork(broker.port(), filter, arguments).awaitSubscribed();
    }

    void awaitDeadLetter(String text) {
        eventually(
                () ->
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
