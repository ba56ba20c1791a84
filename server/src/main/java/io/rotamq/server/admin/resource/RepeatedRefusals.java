package io.rotamq.server.admin.resource;

import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.port.Operation;
import io.rotamq.mqtt.ReasonCode;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds the refusals that keep happening, and so need an operator. */
final class RepeatedRefusals {
    /** How many of each node's latest refusals are enough to look at. */
    static final int SAMPLE = 200;

    private static final Duration RECENT = Duration.ofMinutes(1);
    private static final int REPEATS = 5;

    /**
     * An operator has asked for these, they are normal in a fleet, or the node's health tells of
     * them.
     */
    private static final Set<ReasonCode> EXPECTED =
            EnumSet.of(
                    ReasonCode.BANNED,
                    ReasonCode.ADMINISTRATIVE_ACTION,
                    ReasonCode.KEEP_ALIVE_TIMEOUT,
                    ReasonCode.SERVER_BUSY,
                    ReasonCode.SERVER_UNAVAILABLE,
                    ReasonCode.USE_ANOTHER_SERVER);

    /** One for each operation and reason, told by the client that has it most often. */
    record Problem(String clientId, String text, String fix) {}

    private record Repeats(Refusal latest, long count) {
        Repeats plus(Repeats other) {
            return new Repeats(
                    other.latest.time() > latest.time() ? other.latest : latest,
                    count + other.count);
        }
    }

    private RepeatedRefusals() {}

    static List<Problem> among(List<Refusal> refusals, long now) {
        // A client has an entry on each shard and node that has refused it.
        Map<List<String>, Repeats> byClient = new HashMap<>();
        for (Refusal each : refusals) {
            // Without an identifier it may be a port scan, or a balancer's probe.
            if (!each.clientId().isEmpty() && !EXPECTED.contains(Remedies.codeOf(each))) {
                byClient.merge(
                        List.of(each.clientId(), kind(each)),
                        new Repeats(each, each.count()),
                        Repeats::plus);
            }
        }
        return byClient.values().stream()
                .filter(each ->
                        each.count() >= REPEATS && now - each.latest().time() < RECENT.toMillis())
                .collect(
                        Collectors.groupingBy(
                                each -> kind(each.latest()), TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(RepeatedRefusals::problem)
                .toList();
    }

    private static String kind(Refusal refusal) {
        return refusal.operation() + " " + refusal.reason();
    }

    private static Problem problem(List<Repeats> clients) {
        Repeats most = Collections.max(clients, Comparator.comparingLong(Repeats::count));
        Refusal worst = most.latest();
        int others = clients.size() - 1;
        String what =
                worst.operation().equals(Operation.CONNECTION.label())
                        ? "It was disconnected"
                        : "Its " + worst.operation().toUpperCase(Locale.ROOT) + " was refused";
        return new Problem(
                worst.clientId(),
                "%s %d times for %s: %s%s"
                        .formatted(
                                what,
                                most.count(),
                                worst.reason(),
                                worst.detail(),
                                others == 0 ? "" : ". Other clients with that reason: " + others),
                Objects.requireNonNullElse(Remedies.of(worst), ""));
    }
}
