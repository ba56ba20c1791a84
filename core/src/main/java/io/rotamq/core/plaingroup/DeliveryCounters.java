package io.rotamq.core.plaingroup;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One worker's delivery counters. Only the worker's shard writes them, without locked instructions;
 * other threads may read slightly stale values.
 */
public final class DeliveryCounters {
    private static final VarHandle DELIVERED = field("delivered");
    private static final VarHandle ACKNOWLEDGED = field("acknowledged");
    private static final VarHandle REFUSED = field("refused");
    private static final VarHandle REDISPATCHED = field("redispatched");

    private long delivered;
    private long acknowledged;
    private long refused;
    private long redispatched;

    /** The group's sum over former workers; null until this worker has left. */
    private @Nullable AtomicReference<Counts> former;

    /** A message was sent for the first time. */
    public void countDelivered() {
        DELIVERED.setOpaque(this, delivered + 1);
        forward(1, 0, 0, 0);
    }

    /** A QoS 1 or 2 delivery was acknowledged. */
    public void countAcknowledged() {
        ACKNOWLEDGED.setOpaque(this, acknowledged + 1);
        forward(0, 1, 0, 0);
    }

    /** A delivery was answered with a reason code of 0x80 or above. */
    public void countRefused() {
        REFUSED.setOpaque(this, refused + 1);
        forward(0, 0, 1, 0);
    }

    /** A message was returned to the group for other workers. */
    public void countRedispatched() {
        REDISPATCHED.setOpaque(this, redispatched + 1);
        forward(0, 0, 0, 1);
    }

    /** Adds all counts, past and future, to the sum: deliveries in flight outlast a membership. */
    void transferTo(AtomicReference<Counts> sum) {
        if (former == null) {
            former = sum;
            sum.accumulateAndGet(counts(), Counts::plus);
        }
    }

    private void forward(int sent, int acked, int rejected, int returned) {
        if (former != null) {
            former.accumulateAndGet(new Counts(sent, acked, rejected, returned), Counts::plus);
        }
    }

    /** The current counts. */
    public Counts counts() {
        return new Counts(
                (long) DELIVERED.getOpaque(this),
                (long) ACKNOWLEDGED.getOpaque(this),
                (long) REFUSED.getOpaque(this),
                (long) REDISPATCHED.getOpaque(this));
    }

    /**
     * Counts since a worker joined.
     *
     * @param delivered messages sent to it, without resends
     * @param acknowledged QoS 1 and 2 deliveries that it acknowledged
     * @param refused deliveries that it answered with a reason code of 0x80 or above
     * @param redispatched messages that it did not complete and that returned to the group
     */
    public record Counts(long delivered, long acknowledged, long refused, long redispatched) {
        public static final Counts NONE = new Counts(0, 0, 0, 0);

        public Counts plus(Counts more) {
            return new Counts(
                    delivered + more.delivered,
                    acknowledged + more.acknowledged,
                    refused + more.refused,
                    redispatched + more.redispatched);
        }
    }

    private static VarHandle field(String name) {
        try {
            return MethodHandles.lookup().findVarHandle(DeliveryCounters.class, name, long.class);
        } catch (ReflectiveOperationException e) {
            throw new ExceptionInInitializerError(e);
        }
    }
}
