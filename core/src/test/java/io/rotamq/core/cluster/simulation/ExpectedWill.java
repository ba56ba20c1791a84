package io.rotamq.core.cluster.simulation;

import io.rotamq.mqtt.Will;

/** What has to become of the will of one connection. */
final class ExpectedWill {
    /** Longest time that the registry takes while all is well, in milliseconds. */
    private static final long SLACK = 1_000;

    final int number;
    final Device device;
    final SimConnection connection;
    final Will will;

    /** By how much it may be early or late: a node that gets it goes by its own clock. */
    private final long skew;

    /** How often it may be published: again, if the process that did so was killed just then. */
    int most = 1;

    /** The registry has had it. */
    boolean recorded;

    /** A subscriber got it. */
    boolean seen;

    /** There was a quiescence since its connection ended: nothing may follow. */
    boolean over;

    /** After the loss of its connection; the end of its session is the end of it too. */
    private long delay;

    /** When the broker had sent CONNACK; -1: not yet. */
    private long accepted = -1;

    /** When the broker had lost the connection; -1: not yet. */
    private long gone = -1;

    private boolean disconnected;
    private boolean cancelled;

    /** Either is right: that it is published, and that it is not. */
    private boolean open;

    /** Whether a CONNECT may have resumed, or ended, its session in time. */
    private boolean resumed;

    private boolean ended;

    ExpectedWill(int number, Device device, SimConnection connection, Will will, long skew) {
        this.number = number;
        this.device = device;
        this.connection = connection;
        this.will = will;
        this.skew = skew;
        this.delay = Math.min(will.delay(), device.expiry) * 1_000;
    }

    void accept(long now) {
        accepted = now;
    }

    /** Whether its client is connected, as far as the broker knows. */
    boolean isConnected() {
        return accepted >= 0 && gone < 0;
    }

    boolean isGone() {
        return gone >= 0;
    }

    void gone(long now) {
        gone = now;
    }

    /** Its client disconnected normally. */
    void disconnected() {
        disconnected = true;
    }

    void open() {
        open = true;
    }

    /** The broker gets another CONNECT of its client. */
    void connectReceived(boolean clean, boolean faultFree, long now) {
        if (accepted < 0) {
            open = true;
        } else if (!isDue(now) || (delay > 0 && !(faultFree && isDue(now - skew - SLACK)))) {
            // The clean start of a client that is refused for want of an answer ends nothing.
            resumed |= !clean || !faultFree;
            ended |= clean;
        }
    }

    /**
     * That CONNECT was successful.
     *
     * @param faultFree whether the registry answers at once
     */
    void connectAccepted(boolean clean, boolean faultFree, long now) {
        if (accepted < 0 || disconnected || delay == 0) {
            return;
        }
        if (clean) {
            open |= resumed;
            delay = isDue(now) ? delay : 0;
        } else if (!isDue(now)) {
            boolean near = isDue(now + skew) || !faultFree;
            cancelled |= !ended && !near;
            open |= ended || near;
        } else {
            open |= resumed || !faultFree || now < gone + delay + skew + SLACK;
        }
    }

    /** Whether its connection is lost, and its delay is over. */
    boolean isDue(long now) {
        return gone >= 0 && now >= gone + delay;
    }

    /** Whether it is published before its time. */
    boolean isEarly(long now) {
        return accepted >= 0 && !open && !ended && !isDue(now + skew);
    }

    boolean isForbidden() {
        return !open && (disconnected || cancelled);
    }

    /** Whether it may have been published. */
    boolean isPossible() {
        return seen || open || accepted < 0 || (gone >= 0 && !disconnected && !cancelled);
    }

    boolean isRequired(long now) {
        return accepted >= 0 && !open && !resumed && !disconnected && !cancelled && isDue(now);
    }

    /** Whether time has to pass until it is known what becomes of it. */
    boolean isRunning(long now) {
        return gone >= 0 && !disconnected && !cancelled && !isDue(now - skew - SLACK);
    }

    @Override
    public String toString() {
        return "will %d/%d of %s, %d s after it and its session of %d s%s%s%s%s"
                .formatted(
                        number,
                        will.qos(),
                        connection,
                        will.delay(),
                        device.expiry,
                        gone < 0 ? "" : ", lost at " + gone,
                        disconnected ? ", which disconnected normally" : "",
                        cancelled ? ", which was back in time" : "",
                        open ? ", either way" : "");
    }
}
