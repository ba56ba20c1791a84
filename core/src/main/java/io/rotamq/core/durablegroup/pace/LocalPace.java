package io.rotamq.core.durablegroup.pace;

import io.rotamq.core.port.loop.EventLoop;

/** The pace of a group whose partitions are all on this node. */
public final class LocalPace extends Pace {
    private final DeliveryBucket bucket;

    public LocalPace(EventLoop loop) {
        bucket = new DeliveryBucket(loop, () -> wake.run());
    }

    @Override
    void limitsChanged() {
        bucket.restart(rate);
    }

    @Override
    boolean hasPermit() {
        return (maxRunning == 0 || running < maxRunning) && bucket.hasToken();
    }

    @Override
    void usePermit() {
        bucket.take();
    }
}
