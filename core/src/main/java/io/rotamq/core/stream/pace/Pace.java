package io.rotamq.core.stream.pace;

import io.rotamq.core.port.DeliveryRate;
import io.rotamq.mqtt.Internal;

/**
 * Lets the deliveries of one subscription on one node begin within {@code max-rate} and {@code
 * max-running}. A job runs from its delivery to the end of that attempt, so one in back-off does
 * not count.
 */
@Internal
public abstract class Pace {
    DeliveryRate rate = DeliveryRate.UNLIMITED;

    /** 0 for no limit. */
    int maxRunning;

    /** Counted also without a limit, which may be set at any time. */
    int running;

    Runnable wake = () -> {};
    private boolean limited;

    Pace() {}

    /**
     * Sets the limits.
     *
     * @param dispatch run when a delivery that was refused may be admitted
     */
    public final void configure(DeliveryRate nextRate, int nextMaxRunning, Runnable dispatch) {
        wake = dispatch;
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

    /** An attempt has ended. A round of dispatching must follow. */
    public final void ended() {
        running--;
    }

    /** All that could be sent for now has been. */
    public void roundEnded() {}

    abstract void limitsChanged();

    abstract boolean hasPermit();

    abstract void usePermit();
}
