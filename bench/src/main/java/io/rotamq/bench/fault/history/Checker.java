package io.rotamq.bench.fault.history;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the guarantees against the clients' events, and nothing else. A message that was not
 * acknowledged may arrive at any time or never. Thread-safe.
 */
public final class Checker {
    private final Map<String, Progress> subscriptions = new LinkedHashMap<>();
    private final Map<MessageId, Integer> lastConnection = new HashMap<>();
    private final Set<MessageId> acknowledged = new HashSet<>();
    private final Map<String, Integer> lastAcknowledgement = new TreeMap<>();
    private final Map<String, MessageId> positions = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private final JobChecker jobs = new JobChecker();
    private long deliveries;
    private long duplicates;

    private record OrderScope(String key, int connection) {}

    /** Undelivered messages map to the number of their acknowledgement. */
    private record Progress(
            Subscription subscription,
            Set<MessageId> delivered,
            Map<MessageId, Integer> undelivered,
            Map<OrderScope, Long> highest) {}

    public Checker(List<Subscription> expected) {
        expected.forEach(each ->
                subscriptions.put(
                        each.name(),
                        new Progress(
                                each, new HashSet<>(), new LinkedHashMap<>(), new HashMap<>())));
    }

    public synchronized void accept(Event event) {
        switch (event) {
            case Event.Sent sent -> {
                lastConnection.put(sent.message(), sent.connection());
                lastAcknowledgement.putIfAbsent(sent.message().key(), 0);
            }
            case Event.Acknowledged ack -> acknowledge(ack.message());
            case Event.Delivered delivery -> deliver(delivery);
            case Event.Attempt attempt -> attempt(attempt);
            case Event.WorkerExited exited -> jobs.exited(exited.worker());
            case Event.Connected connected -> {
                if (connected.sessionExpected() && !connected.sessionPresent()) {
                    violations.add(
                            "session lost: " + connected.client() + " at " + connected.node());
                }
            }
            case Event.Restored restored -> forgetAfter(restored.mark());
            case Event.Note _ -> {}
        }
    }

    /** The number of acknowledgements so far, which marks this point of the history. */
    public synchronized int mark() {
        return acknowledged.size();
    }

    /** The keys without an acknowledgement after the mark. */
    public synchronized List<String> stalledKeys(int mark) {
        return lastAcknowledgement.entrySet().stream()
                .filter(entry -> entry.getValue() <= mark)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** The messages acknowledged up to the mark that the subscription has not got. */
    public synchronized List<MessageId> missing(Subscription subscription, int mark) {
        return requireNonNull(subscriptions.get(subscription.name()))
                .undelivered()
                .entrySet()
                .stream()
                .filter(entry -> entry.getValue() <= mark)
                .map(Map.Entry::getKey)
                .toList();
    }

    /** What no later event can put right. */
    public synchronized List<String> violations() {
        return List.copyOf(violations);
    }

    public synchronized String summary() {
        return acknowledged.size()
                + " acknowledged, "
                + deliveries
                + " delivered, "
                + duplicates
                + " redelivered";
    }

    private void acknowledge(MessageId message) {
        acknowledged.add(message);
        lastAcknowledgement.put(message.key(), mark());
        for (Progress progress : subscriptions.values()) {
            if (progress.subscription().matches(message)
                    && !progress.delivered().contains(message)) {
                progress.undelivered().put(message, mark());
            }
        }
    }

    /** A backup need not have later messages, and their offsets are then given out again. */
    private void forgetAfter(int mark) {
        subscriptions
                .values()
                .forEach(each -> each.undelivered().values().removeIf(number -> number > mark));
        positions.clear();
    }

    /** A job counts as delivered once its handler has returned. */
    private void attempt(Event.Attempt attempt) {
        Subscription group =
                requireNonNull(subscriptions.get(attempt.subscription())).subscription();
        violations.addAll(jobs.accept(attempt, group.leaseOutlastsFaults()));
        if (attempt.stage() == Event.Attempt.Stage.RETURNED) {
            deliver(
                    new Event.Delivered(
                            group.name(), attempt.worker(), attempt.message(), attempt.jobId()));
        }
    }

    private void deliver(Event.Delivered delivery) {
        Progress progress = requireNonNull(subscriptions.get(delivery.subscription()));
        MessageId message = delivery.message();
        Integer connection = lastConnection.get(message);
        if (connection == null || !progress.subscription().matches(message)) {
            violate("unexpected message", delivery, "");
            return;
        }
        if (progress.subscription().order() == Subscription.Order.STREAM) {
            checkPosition(delivery);
        }
        if (progress.delivered().add(message)) {
            deliveries++;
            progress.undelivered().remove(message);
            checkOrder(progress, delivery, connection);
        } else if (progress.subscription().qos() == 2) {
            violate("QoS 2 duplicated", delivery, "");
        } else {
            duplicates++;
        }
    }

    private void checkPosition(Event.Delivered delivery) {
        if (delivery.position() == null) {
            violate("no offset", delivery, "");
            return;
        }
        MessageId earlier = positions.putIfAbsent(delivery.position(), delivery.message());
        if (earlier != null && !earlier.equals(delivery.message())) {
            violate(
                    "offset reused",
                    delivery,
                    " at " + delivery.position() + ", which held " + earlier);
        }
    }

    private void checkOrder(Progress progress, Event.Delivered delivery, int connection) {
        Subscription.Order order = progress.subscription().order();
        MessageId message = delivery.message();
        OrderScope scope =
                new OrderScope(
                        message.key(), order == Subscription.Order.PER_CONNECTION ? connection : 0);
        long highest = progress.highest().merge(scope, message.sequence(), Math::max);
        if (order != Subscription.Order.NONE
                && highest > message.sequence()
                && acknowledged.contains(message)) {
            violate("out of order", delivery, " after #" + highest);
        }
    }

    private void violate(String kind, Event.Delivered delivery, String detail) {
        violations.add(kind + ": " + delivery.client() + " got " + delivery.message() + detail);
    }
}
