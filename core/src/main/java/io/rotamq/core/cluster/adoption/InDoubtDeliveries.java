package io.rotamq.core.cluster.adoption;

import io.rotamq.core.cluster.link.Channels;
import io.rotamq.core.store.ForwardKey;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * QoS 2 messages of groups whose sender or receiver crashed before the answer. The receiver's
 * stored receipts decide whether another worker may get them [MQTT-4.8.2-5]. Any thread.
 */
public final class InDoubtDeliveries {
    private final Channels channels;
    private final Map<Query, Outcome> open = new LinkedHashMap<>();

    /** Called once, on any thread; must not block. */
    public interface Outcome {
        void resolved(boolean accepted);
    }

    private record Query(String node, long receipt) {}

    public InDoubtDeliveries(Channels channels) {
        this.channels = channels;
    }

    public synchronized void resolve(ForwardKey key, Outcome outcome) {
        open.put(new Query(key.node(), key.receipt()), outcome);
    }

    public synchronized void answered(String node, long receipt, boolean accepted) {
        Outcome outcome = open.remove(new Query(node, receipt));
        if (outcome != null) {
            outcome.resolved(accepted);
        }
    }

    public synchronized boolean awaits(String node) {
        return open.keySet().stream().anyMatch(query -> query.node().equals(node));
    }

    /** Repeats the queries. A node retires only after it has confirmed all that it accepted. */
    public synchronized void tick(Predicate<String> hasRetired) {
        for (Query query : List.copyOf(open.keySet())) {
            if (hasRetired.test(query.node())) {
                answered(query.node(), query.receipt(), false);
            } else {
                new AdoptionMessage(AdoptionMessage.RECEIPT_QUERY, query.receipt(), "")
                        .send(channels, query.node());
            }
        }
    }
}
