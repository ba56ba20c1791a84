package io.rotamq.restarts;

import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.FullCheck;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** How a broker ends before it is started again. */
enum Ending {
    /** Closed as an operator would, in this process. */
    STOPPED,

    /** SIGKILL of a process of its own, which gets to say nothing to anybody. */
    KILLED;

    /** Every restart is a kill; {@code soak-sharing} tries all tests that way. */
    private static final boolean ALWAYS_KILLED = Boolean.getBoolean("restarts.killed");

    /** A broker that will end in this way. */
    interface Life {
        int port();

        void end();
    }

    /** The way of tests that do not care. */
    static Ending usual() {
        return ALWAYS_KILLED ? KILLED : STOPPED;
    }

    /**
     * A kill costs a process per start; the short run keeps one such test for each kind of state.
     */
    static List<Ending> killedOnlyInFullCheck() {
        return FullCheck.IS_ON ? List.of(values()) : List.of(usual());
    }

    Life start(Path data, String... settings) {
        return switch (this) {
            case STOPPED -> new Stoppable(TestBroker.durable(data, settings));
            case KILLED -> new Killable(process(data, settings));
        };
    }

    private static BrokerProcess process(Path data, String... settings) {
        try {
            // What the operating system has survives the process; a power cut is for other tests.
            BrokerProcess process = BrokerProcess.start(data, with("storage.sync=os", settings));
            warmUp(process);
            return process;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** On a busy machine a fresh process takes long for its first client. */
    private static void warmUp(BrokerProcess process) {
        try (RawClient first = RawClient.connect(process.port())) {
            first.send(ConnectPacket.v5(Fresh.id()));
            first.read(Duration.ofSeconds(60));
        }
    }

    private static String[] with(String first, String... others) {
        return Stream.concat(Stream.of(first), Stream.of(others)).toArray(String[]::new);
    }

    private record Stoppable(TestBroker broker) implements Life {
        @Override
        public int port() {
            return broker.port();
        }

        @Override
        public void end() {
            broker.close();
        }
    }

    private record Killable(BrokerProcess process) implements Life {
        @Override
        public int port() {
            return process.port();
        }

        @Override
        public void end() {
            process.kill();
        }
    }
}
