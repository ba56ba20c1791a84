package io.rotamq.server.monitoring.loss;

import io.rotamq.core.Node;
import io.rotamq.core.admin.loss.Loss;
import io.rotamq.core.admin.loss.LossCause;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A {@link Loss} in the API. It carries its texts, so a node can show a newer node's reasons. */
public record LossView(
        String reason,
        String kind,
        @Nullable String name,
        long messages,
        long firstAt,
        long lastAt,
        String cause,
        String fix) {
    static final String GROUP = "group";

    /** Subjects named for each kind; the others are summed. */
    private static final int NAMED_PER_NODE = 32;

    private static final int NAMED_IN_TOTAL = 5;
    private static final Comparator<LossView> ORDER =
            Comparator.comparing((LossView loss) -> !loss.kind.equals(GROUP))
                    .thenComparing(loss -> loss.name == null)
                    .thenComparingLong(loss -> -loss.messages)
                    .thenComparing(loss -> Objects.toString(loss.name, ""))
                    .thenComparing(LossView::reason);

    /** The recent losses of one node. */
    public static List<LossView> of(Node node) {
        return of(node.losses().stream().flatMap(shard -> shard.list().stream()));
    }

    static List<LossView> of(Stream<Loss> ofShards) {
        return summarize(ofShards.map(LossView::view), NAMED_PER_NODE);
    }

    /** Adds up the losses of several nodes: groups first, then the largest. */
    public static List<LossView> total(Stream<LossView> ofNodes) {
        return summarize(ofNodes, NAMED_IN_TOTAL);
    }

    private static LossView view(Loss loss) {
        LossCause cause = Objects.requireNonNull(LossCause.of(loss.reason()));
        return new LossView(
                loss.reason().label(),
                loss.kind().name().toLowerCase(Locale.ROOT),
                loss.name(),
                loss.messages(),
                loss.firstAt(),
                loss.lastAt(),
                cause.cause(),
                cause.fix());
    }

    private static List<LossView> summarize(Stream<LossView> losses, int named) {
        Map<String, Integer> seen = new HashMap<>();
        Stream.Builder<LossView> kept = Stream.builder();
        for (LossView loss : merge(losses)) {
            kept.add(seen.merge(loss.kind, 1, Integer::sum) <= named ? loss : loss.unnamed());
        }
        return merge(kept.build());
    }

    private static List<LossView> merge(Stream<LossView> losses) {
        Map<Object, LossView> merged = new LinkedHashMap<>();
        losses.forEach(loss ->
                merged.merge(
                        Arrays.asList(loss.reason, loss.kind, loss.name), loss, LossView::plus));
        return merged.values().stream().sorted(ORDER).toList();
    }

    private LossView unnamed() {
        return new LossView(reason, kind, null, messages, firstAt, lastAt, cause, fix);
    }

    private LossView plus(LossView other) {
        return new LossView(
                reason,
                kind,
                name,
                messages + other.messages,
                Math.min(firstAt, other.firstAt),
                Math.max(lastAt, other.lastAt),
                cause,
                fix);
    }
}
