package io.rotamq.core.durablegroup.pace;

import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.port.loop.Timers;
import org.jspecify.annotations.Nullable;

/**
 * The token bucket of {@code max-rate}. It starts empty and saves up little, so that deliveries are
 * spread evenly and a backlog never meets a recovered service in a burst.
 */
final class DeliveryBucket {
    /** What it saves beyond one token, so that a late timer does not lower the rate. */
    private static final long SAVED_MILLIS = 150;

    private final EventLoop loop;
    private final Runnable refilled;
    private DeliveryRate rate = DeliveryRate.UNLIMITED;

    /** A token is {@link DeliveryRate#periodMillis} of these, so that nothing is rounded. */
    private long parts;

    private long filledAt;
    private Timers.@Nullable Timer timer;

    /**
     * @param refilled run when there is a token again after {@link #hasToken} found none
     */
    DeliveryBucket(EventLoop loop, Runnable refilled) {
        this.loop = loop;
        this.refilled = refilled;
    }

    /** Empties the bucket. */
    void restart(DeliveryRate next) {
        rate = next;
        parts = 0;
        filledAt = loop.now();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    boolean hasToken() {
        if (!rate.isLimited()) {
            return true;
        }
        long now = loop.now();
        long fillMillis = SAVED_MILLIS + Math.ceilDiv(rate.periodMillis(), rate.count());
        add(Math.min(now - filledAt, fillMillis) * rate.count());
        filledAt = now;
        long missing = rate.periodMillis() - parts;
        if (missing > 0 && timer == null) {
            timer = loop.schedule(now + Math.ceilDiv(missing, rate.count()), this::timerFired);
        }
        return missing <= 0;
    }

    void take() {
        parts -= rate.isLimited() ? rate.periodMillis() : 0;
    }

    /** Takes back tokens that were not used. */
    void refund(long tokens) {
        add(tokens * rate.periodMillis());
    }

    private void add(long more) {
        parts = Math.min(parts + more, rate.periodMillis() + SAVED_MILLIS * rate.count());
    }

    private void timerFired() {
        timer = null;
        refilled.run();
    }
}
