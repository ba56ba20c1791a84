package io.rotamq.core.durablegroup.pace;

import io.rotamq.core.port.DeliveryRate;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;

/**
 * Lets the deliveries of one group on one node begin within {@code max-rate} and {@code
 * max-running}. A job runs from its delivery to the end of that attempt, so one in back-off does
 * not count.
 */
public abstract class Pace {
    DeliveryRate rate = DeliveryRate.UNLIMITED;

    /** 0 for no limit. */
    int maxRunning;

    /** Counted also without a limit, which may be set at any time. */
    int running;

    Runnable wake = () -> {};
    private boolean limited;

    Pace() {}

    /** Sets what to run when a delivery that was refused may be admitted. */
    public final void onPermit(Runnable dispatch) {
        wake = dispatch;
    }

    /** Applies a group's limits. */
    public final void configure(GroupOptions options) {
        DeliveryRate nextRate = options.get(GroupOption.MAX_RATE);
        int nextMaxRunning = options.get(GroupOption.MAX_RUNNING);
        if (!nextRate.equals(rate) || nextMaxRunning != maxRunning) {
            rate = nextRate;
            maxRunning = nextMaxRunning;
            limited = rate.isLimited() || maxRunning > 0;
            limitsChanged();
        }
    }

    public final boolean isLimited() {
        return limited;
    }

    /** Whether a delivery may begin now. To be asked only for one that otherwise would. */
    public final boolean admits() {
        return !limited || hasPermit();
    }

    /** An admitted delivery has begun. */
    public final void started() {
        running++;
        if (limited) {
            usePermit();
        }
    }

    /** A job of an earlier leader turns out to be running. */
    public final void resumed() {
        running++;
    }

    /** An attempt has ended. A round of dispatching must follow. */
    public final void ended() {
        running--;
    }

    /**
     * Follows each round of dispatching.
     *
     * @param complete all that could be sent for now has been
     */
    public void roundEnded(boolean complete) {}

    abstract void limitsChanged();

    abstract boolean hasPermit();

    abstract void usePermit();
}
