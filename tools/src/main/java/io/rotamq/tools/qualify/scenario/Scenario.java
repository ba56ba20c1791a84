package io.rotamq.tools.qualify.scenario;

import io.netty.channel.EventLoopGroup;
import io.rotamq.tools.qualify.report.Capabilities;
import io.rotamq.tools.qualify.report.CheckResult;
import io.rotamq.tools.qualify.report.ClientEvent;
import io.rotamq.tools.qualify.report.Finding;
import io.rotamq.tools.qualify.report.PacketLog;
import io.rotamq.tools.qualify.report.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One run of one check: its topics, clients and evidence. Confined to the check's thread. */
public final class Scenario {
    final String id;
    final RunSettings settings;
    final EventLoopGroup network;
    final PacketLog log;
    final TaskLoop loop = new TaskLoop();

    private final String clientPrefix;
    private final Capabilities capabilities;
    private final List<Client> clients = new ArrayList<>();
    private final List<ReceivedPublish> deliveries = new ArrayList<>();
    private final List<ClientEvent> events = new ArrayList<>();
    private final List<String> published = new ArrayList<>();
    private final Map<String, Long> sequences = new HashMap<>();
    private final Set<String> retainedTopics = new LinkedHashSet<>();
    private @Nullable Client publisher;
    private boolean subscriptionsChanged;
    private boolean cleaningUp;

    Scenario(
            String id,
            int number,
            RunSettings settings,
            Capabilities capabilities,
            EventLoopGroup network,
            PacketLog log) {
        this.id = id;
        this.settings = settings;
        this.capabilities = capabilities;
        this.network = network;
        this.log = log;
        clientPrefix = settings.clientPrefix() + number;
    }

    /** A client that is not connected yet. */
    public Client client(String name) {
        Client client = new Client(this, name, clientPrefix + name);
        clients.add(client);
        return client;
    }

    /** Workers w1, w2 and so on that have joined the share group at QoS 1. */
    public List<Client> members(int count) {
        return IntStream.rangeClosed(1, count).mapToObj(n -> client("w" + n).join(1)).toList();
    }

    /** A topic or filter directly under this check's prefix. */
    public String topic(String level) {
        return settings.topicPrefix() + "/" + id + "/" + level;
    }

    /** The non-shared filter that matches all devices. */
    public String filter() {
        return deviceTopic("+");
    }

    /** The filter of the check's share group. */
    public String sharedFilter() {
        return shared("", filter());
    }

    /** A shared filter whose share name is the run's with a suffix. */
    public String shared(String nameSuffix, String filter) {
        return "$share/" + settings.shareName() + nameSuffix + "/" + filter;
    }

    public Capabilities capabilities() {
        return capabilities;
    }

    /** Takes a device's next sequence number without publishing it. */
    public EventId next(String device) {
        return new EventId(device, sequences.merge(device, 1L, Long::sum));
    }

    /** Publishes the next record of each device in a string such as "ABA", one at a time. */
    public List<EventId> publish(String devices, int qos) {
        return devices.chars()
                .mapToObj(device -> publish(publisher(), next(Character.toString(device)), qos))
                .toList();
    }

    /** Publishes a record and waits until the broker has taken ownership of it. */
    public EventId publish(Client from, EventId event, int qos) {
        require(qos <= capabilities.maximumQos(), "QoS " + qos);
        if (subscriptionsChanged) {
            settle(); // in a cluster a SUBACK may precede the route
        }
        from.publish(deviceTopic(event.device()), event.toString(), qos, false);
        published.add(event.toString());
        return event;
    }

    /** Publishes a device's next record as a retained message, which the cleanup removes. */
    public EventId retain(String device) {
        require(capabilities.retain(), "retained messages");
        require(capabilities.maximumQos() >= 1, "QoS 1");
        EventId event = next(device);
        retainedTopics.add(deviceTopic(device));
        publisher().publish(deviceTopic(device), event.toString(), 1, true);
        published.add(event.toString());
        return event;
    }

    /** The default publisher, connected on first use. */
    public Client publisher() {
        if (publisher == null) {
            publisher = client("pub").connect();
        }
        return publisher;
    }

    /** Handles packets until the condition holds; false if the timeout passes first. */
    public boolean await(BooleanSupplier condition) {
        return loop.runUntil(condition, settings.timeout());
    }

    /** Handles packets for the settle time, so that a delivery that should not come can show. */
    public void settle() {
        subscriptionsChanged = false;
        loop.runUntil(() -> false, settings.settle());
    }

    /** Runs a task after a delay, while the check waits. */
    public void schedule(Duration delay, Runnable task) {
        loop.schedule(delay, task);
    }

    /** Adds an event to the time line. */
    public void note(Client client, String event) {
        events.add(new ClientEvent(loop.micros(), client.toString(), event));
    }

    List<ReceivedPublish> deliveries() {
        return deliveries;
    }

    void add(ReceivedPublish delivery) {
        deliveries.add(delivery);
    }

    void subscriptionsChanged() {
        subscriptionsChanged = true;
    }

    String abbreviate(String filter) {
        return filter.replace(topic(""), "…/");
    }

    void requireFeatures(String filter, int qos, int identifier) {
        require(
                capabilities.sharedSubscriptions() || !filter.startsWith("$share/"),
                "shared subscriptions");
        require(
                capabilities.wildcards() || !(filter.endsWith("+") || filter.endsWith("#")),
                "wildcard subscriptions");
        require(
                capabilities.subscriptionIdentifiers() || identifier == 0,
                "Subscription Identifiers");
        require(qos <= capabilities.maximumQos(), "QoS " + qos);
    }

    boolean isCleaningUp() {
        return cleaningUp;
    }

    /** Removes sessions and retained messages from the broker; returns what failed. */
    List<String> cleanUp() {
        cleaningUp = true;
        loop.cancelTimers();
        List<String> failures = new ArrayList<>();
        for (String topic : retainedTopics) {
            attempt(
                    () -> client("clear").connect().publish(topic, "", 1, true),
                    "the retained message on " + topic,
                    failures);
        }
        for (Client client : clients) {
            attempt(client::endSession, "the session " + clientPrefix + client, failures);
        }
        return failures;
    }

    CheckResult result(Check check, Finding finding, List<String> cleanupFailures) {
        return new CheckResult(
                id,
                check.method(),
                finding,
                check.ofGate() && finding.verdict() == Verdict.CONFORMS,
                published,
                deliveries.stream().map(ReceivedPublish::trace).toList(),
                events,
                cleanupFailures);
    }

    private void attempt(Runnable removal, String what, List<String> failures) {
        try {
            removal.run();
        } catch (CheckEndedException e) {
            failures.add(
                    "%s, which expires within %d s (%s)"
                            .formatted(what, settings.expirySeconds(), e.getMessage()));
        }
    }

    /** Without wildcards, all devices share one topic. */
    private String deviceTopic(String device) {
        return topic(capabilities.wildcards() ? device : "all");
    }

    private static void require(boolean available, String feature) {
        if (!available) {
            throw CheckEndedException.notOffered(feature);
        }
    }
}
