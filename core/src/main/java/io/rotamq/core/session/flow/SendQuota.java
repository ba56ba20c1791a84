package io.rotamq.core.session.flow;

/**
 * The send quota of the current connection: how many more QoS 1 and 2 deliveries the client's
 * Receive Maximum allows. A free credit is either in the {@link Window}, where groups on any shard
 * can claim it, or spare: held back for this session's own resends and queued messages. Owned by
 * the session's shard.
 */
public final class SendQuota {
    private final Owner owner;
    private final Window window = new Window();
    private int limit;
    private int spare;
    private boolean withheld;

    /** The session of the connection. */
    public interface Owner {
        boolean isOnline();

        /** The window was full, and has credit again. */
        void creditAvailable();
    }

    public SendQuota(Owner owner) {
        this.owner = owner;
    }

    public Window window() {
        return window;
    }

    /** Starts a connection. All credit is spare until {@link #open}. */
    public void begin(int receiveMaximum) {
        limit = receiveMaximum;
        spare = receiveMaximum;
        withheld = false;
    }

    /** Enlarges the quota of the current connection. The new credit is spare. */
    public void widen(int size) {
        assert size >= limit : "claimed credit cannot be taken back";
        spare += size - limit;
        limit = size;
    }

    /** Opens the window with the credit that resuming the session did not use. */
    public void open() {
        window.open(spare);
        spare = 0;
    }

    /**
     * The connection has closed. The window looks full rather than offline, so that groups do not
     * choose a successor before they have their messages back.
     *
     * @param used credits of the deliveries in flight
     * @return the number of claimed credits whose messages have not reached this session yet
     */
    public int suspend(int used) {
        int unclaimed = window.suspend() + spare;
        spare = 0;
        assert unclaimed + used <= limit : "more credit than the Receive Maximum allows";
        return limit - unclaimed - used;
    }

    public void close() {
        window.close();
    }

    /** While set, all free credit is spare, so that groups find the window full. */
    public void withhold(boolean on) {
        withheld = on;
        if (on) {
            spare += window.suspend();
        }
    }

    public boolean isWithheld() {
        return withheld;
    }

    /** Takes a credit for a message that is queued in this session; false if there is none. */
    public boolean take() {
        return takeSpare() || window.claim() >= 0;
    }

    public boolean takeSpare() {
        if (spare == 0) {
            return false;
        }
        spare--;
        return true;
    }

    /** Holds back a returned or unused credit, because a queued message may need it. */
    public void addSpare() {
        spare++;
        assert spare + window.free() <= limit : "a credit was returned twice";
    }

    /** Returns a credit to the window, and notifies the groups if the window was full. */
    public void release() {
        assert window.free() < limit : "a credit was returned twice";
        if (withheld) {
            addSpare();
        } else if (window.release()) {
            owner.creditAvailable();
        }
    }

    public void releaseSpare() {
        if (owner.isOnline() && !withheld) {
            for (; spare > 0; spare--) {
                release();
            }
        }
    }
}
