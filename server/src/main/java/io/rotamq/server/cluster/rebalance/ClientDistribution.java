package io.rotamq.server.cluster.rebalance;

import io.rotamq.server.monitoring.status.RebalanceStatus;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** How the clients are spread over the nodes at one moment, and what a rebalance makes of that. */
record ClientDistribution(List<Load> nodes) {
    /** No balancer spreads clients exactly, and a few too many are not worth a disconnect. */
    private static final int TOLERANCE_PERCENT = 5;

    /** Most clients connect again within seconds; one that does not must not hold up the result. */
    private static final long RETURN_MILLIS = 15_000;

    /**
     * One node.
     *
     * @param clients null if it does not reply
     * @param leftOut why it neither gives nor counts; null if it takes part
     */
    record Load(
            String node, @Nullable Long clients, @Nullable String leftOut, RebalanceStatus part) {
        long count() {
            return Objects.requireNonNullElse(clients, 0L);
        }
    }

    /** The answer of the API; its OpenAPI file describes the fields. */
    record View(
            String state,
            @Nullable String rate,
            long disconnected,
            long left,
            long missing,
            boolean cancelled,
            boolean even,
            List<Row> nodes) {}

    record Row(
            String node,
            @Nullable Long clients,
            @Nullable Long before,
            int disconnected,
            int left,
            int spared,
            @Nullable String leftOut) {}

    List<Load> takingPart() {
        return nodes.stream().filter(each -> each.leftOut() == null).toList();
    }

    private long share() {
        List<Load> ready = takingPart();
        return Math.ceilDiv(sum(ready, Load::count), Math.max(1, ready.size()));
    }

    boolean isEven() {
        long most = share() * (100 + TOLERANCE_PERCENT) / 100;
        return takingPart().stream().allMatch(each -> each.count() <= most);
    }

    /** Also while its clients are on their way, since a new plan would not count them. */
    boolean isRunning() {
        return !state().equals("idle");
    }

    /**
     * The orders of a new pass. The fullest node comes first, so that a second request sees a
     * running pass as soon as it sees any.
     */
    Map<String, RebalanceOrder> plan(String rate, double perSecond) {
        long share = share();
        return orders(
                takingPart(),
                pass() + 1,
                each -> Math.max(0, each.count() - share),
                rate,
                perSecond);
    }

    /** The orders that give the running pass another rate. */
    Map<String, RebalanceOrder> changeRate(String rate, double perSecond) {
        return orders(disconnecting(), pass(), each -> each.part().left(), rate, perSecond);
    }

    Map<String, RebalanceOrder> cancel() {
        return Stream.concat(disconnecting().stream(), latest().stream())
                .distinct()
                .collect(Collectors.toMap(Load::node, _ -> RebalanceOrder.CANCEL));
    }

    private List<Load> disconnecting() {
        return nodes.stream().filter(each -> each.part().left() > 0).toList();
    }

    /** Divides the rate so that all nodes finish together. */
    private static Map<String, RebalanceOrder> orders(
            List<Load> to, long pass, ToLongFunction<Load> surplus, String rate, double perSecond) {
        long total = Math.max(1, sum(to, surplus));
        Map<String, RebalanceOrder> orders = new LinkedHashMap<>();
        for (Load each :
                to.stream().sorted(Comparator.comparingLong(surplus).reversed()).toList()) {
            int own = (int) surplus.applyAsLong(each);
            orders.put(
                    each.node(),
                    new RebalanceOrder(
                            false, pass, each.count(), own, rate, perSecond * own / total));
        }
        return orders;
    }

    View view() {
        List<Load> latest = latest();
        return new View(
                state(),
                latest.stream()
                        .map(Load::part)
                        .max(Comparator.comparingInt(part -> part.left() + part.disconnected()))
                        .map(RebalanceStatus::rate)
                        .orElse(null),
                sum(latest, each -> each.part().disconnected()),
                sum(nodes, each -> each.part().left()),
                missing(),
                isCancelled(),
                isEven(),
                nodes.stream().map(each -> row(each, latest.contains(each))).toList());
    }

    private static Row row(Load load, boolean tookPart) {
        RebalanceStatus part = tookPart ? load.part() : RebalanceStatus.NONE;
        return new Row(
                load.node(),
                load.clients(),
                tookPart ? part.before() : null,
                part.disconnected(),
                load.part().left(),
                part.spared(),
                load.leftOut());
    }

    private String state() {
        if (!disconnecting().isEmpty()) {
            return "disconnecting";
        }
        boolean recent =
                latest().stream().anyMatch(each -> each.part().idleMillis() < RETURN_MILLIS);
        return recent && missing() > 0 && !isCancelled() ? "waiting" : "idle";
    }

    private boolean isCancelled() {
        return latest().stream().anyMatch(each -> each.part().cancelled());
    }

    /** By the totals, since no node learns where its clients have gone. */
    private long missing() {
        return Math.clamp(
                sum(latest(), each -> each.part().before() - each.count()),
                0,
                sum(latest(), each -> each.part().disconnected()));
    }

    private long pass() {
        return nodes.stream().mapToLong(each -> each.part().pass()).max().orElse(0);
    }

    /** The nodes that have taken part in the latest pass. */
    private List<Load> latest() {
        long pass = pass();
        return nodes.stream().filter(each -> pass > 0 && each.part().pass() == pass).toList();
    }

    private static long sum(List<Load> loads, ToLongFunction<Load> figure) {
        return loads.stream().mapToLong(figure).sum();
    }
}
