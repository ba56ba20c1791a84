package io.rotamq.bench.load;

import java.io.IOException;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * The MQTT load of {@code scripts/measure-streams}. It prints a line of JSON once it is connected
 * and after each phase, and fails if a message is lost, duplicated or, where that is promised, out
 * of order.
 *
 * <pre>
 * flow   each phase publishes for some seconds and ends when everything is consumed
 * fill   each phase publishes a tenth of the messages, with no consumer
 * drain  each phase consumes a tenth of the messages
 * </pre>
 */
public final class StreamLoad {
    private static final double TIMEOUT_SECONDS = 120;
    private static final int TENTHS = 10;

    private final Options options;
    private final Reactor reactor;
    private final int keys;
    private final int clients;
    private long phaseStart = System.nanoTime();
    private long reported;

    private StreamLoad(Options options, Reactor reactor) {
        this.options = options;
        this.reactor = reactor;
        this.keys = options.number("keys", 100_000);
        this.clients = options.number("clients", 8);
    }

    /** Takes the name of a run, then options of the form NAME=VALUE. */
    public static void main(String[] words) throws IOException {
        Options options = new Options(words, 1);
        try (Reactor reactor = new Reactor(options.number("port", 1883))) {
            StreamLoad load = new StreamLoad(options, reactor);
            switch (words[0]) {
                case "flow" -> load.flow();
                case "fill" -> load.fill();
                case "drain" -> load.drain();
                default -> throw new IllegalArgumentException(words[0]);
            }
        }
    }

    private void flow() throws IOException {
        GroupConsumers consumers = consumers();
        Publishers publishers = publishers();
        endPhase(0);
        for (int seconds : options.numbers("phases")) {
            publishers.begin(Long.MAX_VALUE);
            reactor.run(seconds, () -> false);
            publishers.stop();
            waitFor("PUBACKs", publishers::acknowledged, publishers.sent());
            waitFor("deliveries", consumers::received, publishers.sent());
            endPhase(publishers.sent());
        }
    }

    private void fill() throws IOException {
        Publishers publishers = publishers();
        long messages = options.number("messages", 0);
        endPhase(0);
        publishers.begin(messages / clients);
        byTenths("PUBACKs", publishers::acknowledged, messages);
    }

    private void drain() throws IOException {
        endPhase(0);
        byTenths("deliveries", consumers()::received, options.number("messages", 0));
    }

    private void byTenths(String what, LongSupplier count, long messages) throws IOException {
        for (int i = 1; i <= TENTHS; i++) {
            waitFor(what, count, messages * i / TENTHS);
            endPhase(count.getAsLong());
        }
    }

    private GroupConsumers consumers() throws IOException {
        GroupConsumers consumers =
                new GroupConsumers(keys, options.number("window", 100), options.flag("ordered"));
        for (int i = 0; i < clients; i++) {
            reactor.connect(consumers);
        }
        waitFor("SUBACKs", consumers::subscribed, clients);
        return consumers;
    }

    private Publishers publishers() throws IOException {
        String[] topics = new String[keys];
        Arrays.setAll(topics, key -> GroupConsumers.TOPIC_PREFIX + key);
        Publishers publishers =
                new Publishers(
                        reactor,
                        clients,
                        options.number("window", 100),
                        topics,
                        options.number("size", 128));
        publishers.varyPayloads();
        publishers.connect();
        return publishers;
    }

    private void waitFor(String what, LongSupplier count, long target) throws IOException {
        if (!reactor.run(TIMEOUT_SECONDS, () -> count.getAsLong() >= target)) {
            throw new IllegalStateException(
                    "got %d of %d %s".formatted(count.getAsLong(), target, what));
        }
    }

    private void endPhase(long total) {
        long now = System.nanoTime();
        System.out.println(
                new Report()
                        .add("messages", total - reported)
                        .add("seconds", (now - phaseStart) / 1e9));
        reported = total;
        phaseStart = now;
    }
}
