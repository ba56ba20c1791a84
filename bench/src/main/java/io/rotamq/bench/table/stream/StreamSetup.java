package io.rotamq.bench.table.stream;

import io.rotamq.bench.measure.Column;
import io.rotamq.bench.measure.Comparison;
import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.measure.Usage;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Rival;
import io.rotamq.bench.process.Target;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;

/** What the stream tables share: declaring a stream, and the same load for NATS and Kafka. */
final class StreamSetup {
    static final int PARTITIONS = 4;

    /** The default number of publishers and of consumers in {@code rotamq bench}. */
    static final int CLIENTS = 8;

    /** An option for {@link #subscribe}. */
    static final String NO_AFFINITY = ", \"affinity\": \"none\"";

    private record Round(double rate, double cpu, double jitPercent, double clientCpu) {}

    private StreamSetup() {}

    /** Declares a stream of NAME/# with the subscription "bench", and returns the load for it. */
    static String declare(Target broker, String name, int partitions, String type)
            throws IOException {
        create(broker, name, partitions);
        subscribe(broker, name, "bench", type, "");
        return "stream --topic-prefix " + name + " --type " + type;
    }

    /** Declares a stream of NAME/#. */
    static void create(Target broker, String name, int partitions) throws IOException {
        Node node = broker.nodes().getFirst();
        node.request(
                "POST",
                "/api/v1/streams",
                """
                {"name": "%1$s", "topics": ["%1$s/#"], "partitions": %2$s, "key": "topic-level:2"}
                """
                        .formatted(name, partitions));
    }

    /** Declares a subscription; the options are JSON fields, each after a comma. */
    static void subscribe(Target broker, String name, String share, String type, String options)
            throws IOException {
        Node node = broker.nodes().getFirst();
        String subscriptions = "/api/v1/streams/" + name + "/subscriptions";
        node.request(
                "POST",
                subscriptions,
                """
                {"share": "%s", "filter": "%s/#", "type": "%s"%s}
                """
                        .formatted(share, name, type, options));
        for (Node each : broker.nodes()) {
            Wait.until(
                    each.name() + " to know " + name,
                    () -> each.request("GET", subscriptions + "/" + share, null).isObject());
        }
    }

    /** Spreads a stream over that many slots, and waits until its partitions have moved. */
    static void spread(Target broker, String name, int slots) throws IOException {
        Node node = broker.nodes().getFirst();
        String path = "/api/v1/streams/" + name;
        node.request("PATCH", path, "{\"slots\": " + slots + "}");
        Wait.until(
                "the partitions to move",
                () -> node.request("GET", path, null).path("moves").isEmpty());
    }

    /** A table with the columns that {@link #addRival} fills. */
    static Comparison table(Harness harness) {
        return new Comparison(harness, Column.RATE, Column.CPU, Column.JIT, Column.CLIENT_CPU);
    }

    /** Measures a rival with its own client, prints its row and kills it. */
    static void addRival(
            Harness harness, String label, Rival rival, String client, int clients, String options)
            throws IOException {
        // Kafka has far more code to compile than the others.
        int warmup = (int) Math.max(1, harness.warmupSeconds() * (rival.isJvm() ? 2.5 : 0.5));
        String phases =
                warmup + ("," + (int) Math.ceil(harness.runSeconds())).repeat(harness.runs());
        List<Round> rounds = new ArrayList<>();
        try (rival) {
            Child load =
                    harness.rivals()
                            .load(
                                    client,
                                    "clients=%s window=100 size=128 keys=100000 partitions=%s port=%s phases=%s %s"
                                            .formatted(
                                                    clients,
                                                    PARTITIONS,
                                                    rival.address().port(),
                                                    phases,
                                                    options));
            for (int i = 0; i <= harness.runs(); i++) {
                harness.progress(rival.name() + (i == 0 ? ": warm-up" : ": run " + i));
                rounds.add(awaitRound(rival, load));
            }
            load.awaitExit();
        }
        rounds.removeFirst();
        harness.row(
                label,
                rival.name(),
                Sample.median(rounds, Round::rate),
                Sample.median(rounds, Round::cpu),
                Sample.median(rounds, Round::jitPercent),
                Sample.median(rounds, Round::clientCpu));
    }

    private static Round awaitRound(Rival rival, Child load) throws IOException {
        Usage before = Usage.before(rival);
        MatchResult line = load.awaitOutput("messages=(\\d+) nanos=(\\d+) cpu-nanos=(\\d+)\n");
        double messages = Double.parseDouble(line.group(1));
        Usage used = Usage.since(before, rival);
        return new Round(
                messages * 1e9 / Double.parseDouble(line.group(2)),
                used.cpuSeconds() * 1e6 / messages,
                used.jitPercent(),
                Double.parseDouble(line.group(3)) / 1e3 / messages);
    }
}
