package io.rotamq.tools.bench;

import io.rotamq.tools.bench.load.ClientSettings;
import io.rotamq.tools.bench.load.MessageRun;
import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.bench.load.Traffic;
import io.rotamq.tools.bench.load.Workload;
import io.rotamq.tools.bench.report.Result;
import io.rotamq.tools.client.Endpoint;
import io.rotamq.tools.client.Names;
import io.rotamq.tools.client.OptionValues;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** A scenario that publishes. Subclasses arrange the topics and the subscribers. */
abstract class MessageScenario extends Scenario {
    private static final int DEFAULT_RECEIVE_MAXIMUM = 100;

    @Mixin ClientOptions clients = new ClientOptions();

    @Mixin private TrafficOptions traffic;

    @Option(
            names = "--publishers",
            paramLabel = "N",
            description = "Publishing clients (default: ${DEFAULT-VALUE}).")
    private int publishers;

    @Option(
            names = "--subscribers",
            paramLabel = "N",
            description =
                    "Non-shared subscribers, or workers per group (default: ${DEFAULT-VALUE}).")
    private int subscribers;

    @Option(
            names = "--publish-to",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Spread the publishers over these nodes instead.")
    private List<String> publisherNodes = new ArrayList<>();

    @Option(
            names = "--subscribe-at",
            split = ",",
            paramLabel = "HOST:PORT",
            description = "Spread the subscribers over these nodes instead.")
    private List<String> subscriberNodes = new ArrayList<>();

    @Option(
            names = "--topic-prefix",
            paramLabel = "TOPIC",
            description = "Topics are TOPIC/0, TOPIC/1, ... (default: rotamq-bench).")
    private String topicPrefix = "rotamq-bench";

    @Option(
            names = "--receive-maximum",
            paramLabel = "N",
            description = "Unacknowledged messages per MQTT 5 subscriber (default: 100).")
    private @Nullable Integer receiveMaximum;

    @Option(
            names = "--backlog",
            description = "Keep the subscribers offline until publishing ends.")
    private boolean backlog;

    @Option(
            names = "--drain-limit",
            paramLabel = "TIME",
            description =
                    "The longest wait for outstanding messages after publishing (default: 10m).")
    private String drainLimit = "10m";

    MessageScenario(int defaultPublishers, int defaultSubscribers, double defaultRate) {
        publishers = defaultPublishers;
        subscribers = defaultSubscribers;
        traffic = new TrafficOptions(defaultRate);
    }

    abstract Workload workload();

    @Override
    final Result run(RunListener listener) throws IOException {
        OptionValues.count("--publishers", publishers);
        OptionValues.count("--subscribers", subscribers);
        Workload workload = workload();
        OptionValues.require(
                workload.trackingBytes() < Runtime.getRuntime().maxMemory() / 2.0,
                "too many publishers, topics and subscribers to verify in this heap; use fewer or"
                        + " raise -Xmx in ROTAMQ_JAVA_OPTS");
        ClientSettings settings =
                clients.settings(
                        publishers
                                + workload.groups().stream()
                                        .mapToLong(group -> group.filters().size())
                                        .sum());
        try (MessageRun run = new MessageRun(workload, settings, listener)) {
            return run.run(clients.pids(), OptionValues.positiveTime("--drain-limit", drainLimit));
        }
    }

    final Workload combine(
            Workload.Publishers from, List<Workload.Group> to, Workload.Subscribers behaviour) {
        return new Workload(from, to, behaviour, traffic());
    }

    final Traffic traffic() {
        return traffic.traffic();
    }

    final String prefix() {
        return Names.topicPrefix(topicPrefix);
    }

    final int publishers() {
        return publishers;
    }

    final int subscribers() {
        return subscribers;
    }

    /** Every publisher sends to all the topics. */
    final Workload.Publishers commonTopics(int topics) {
        return new Workload.Publishers(
                nodes(publisherNodes),
                publishers,
                prefix(),
                OptionValues.count("--topics", topics),
                false);
    }

    /**
     * Every topic has one publisher. Their number is rounded up to a multiple of the publishers.
     */
    final Workload.Publishers keyedTopics(int keys) {
        return new Workload.Publishers(
                nodes(publisherNodes),
                publishers,
                prefix(),
                Math.ceilDiv(OptionValues.count("--keys", keys), publishers),
                true);
    }

    final List<Workload.Group> plainSubscribers() {
        return Collections.nCopies(subscribers, new Workload.Group(List.of(prefix() + "/#"), true));
    }

    final Workload.Subscribers immediate(boolean persistent) {
        return behaviour(persistent, Duration.ZERO, false);
    }

    /** Returns --receive-maximum, which from now on is this value if it was not given. */
    final int receiveMaximumOr(int otherwise) {
        receiveMaximum = Objects.requireNonNullElse(receiveMaximum, otherwise);
        return OptionValues.within("--receive-maximum", receiveMaximum, 1, 65_535);
    }

    final Workload.Subscribers behaviour(boolean persistent, Duration maxDelay, boolean stream) {
        // Without a stream, only a persistent session collects a backlog.
        return new Workload.Subscribers(
                nodes(subscriberNodes),
                receiveMaximumOr(DEFAULT_RECEIVE_MAXIMUM),
                persistent || backlog && !stream,
                backlog,
                maxDelay,
                false,
                null);
    }

    private List<Endpoint> nodes(List<String> addresses) {
        return addresses.isEmpty()
                ? List.of(endpoint.endpoint())
                : addresses.stream().map(endpoint::endpoint).toList();
    }
}
