package io.rotamq.server.bridge.relay;

import io.rotamq.mqtt.topic.TopicName;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether to give up a message that fails without a reason code. A receiver that is full
 * fails in the same way, so it must first accept a probe: a copy of a later message.
 *
 * <p>A probe overtakes the message if the receiver has just recovered. So one is sent early only if
 * the message's size may be the cause, and otherwise once in {@link #PATIENCE_MILLIS}.
 */
final class Suspicion {

    /** The failures before a probe, and again after one that was accepted. */
    static final int FAILURES = 2;

    static final long PATIENCE_MILLIS = 300_000;

    private final TopicName topic;
    private long patientUntil;

    /** An early probe must be smaller than this. */
    private long sizeBound;

    private int failures;
    private boolean probeAccepted;

    /**
     * @param largestAccepted the size of the largest message that the receiver has accepted
     */
    Suspicion(Transfer suspect, long largestAccepted, long now) {
        this.topic = suspect.message().topic();
        this.patientUntil = now + PATIENCE_MILLIS;
        this.sizeBound = suspect.bytes() > largestAccepted ? suspect.bytes() : 0;
    }

    /** Counts a failure of the message, and returns whether to give it up. */
    boolean failed() {
        return ++failures >= FAILURES && probeAccepted;
    }

    /**
     * The message to send a copy of before the next attempt; null for none.
     *
     * @param waiting the suspect, and those behind it
     */
    @Nullable Transfer probe(Collection<Transfer> waiting, long now) {
        if (failures < FAILURES) {
            return null;
        }
        List<Transfer> later =
                waiting.stream()
                        .skip(1)
                        .filter(each -> each.message().qos() > 0 && each.remainingExpiry(now) != 0)
                        .toList();
        Transfer probe =
                later.stream().filter(each -> each.bytes() < sizeBound).findFirst().orElse(null);
        if (probe == null && now >= patientUntil && !later.isEmpty()) {
            patientUntil = now + PATIENCE_MILLIS;
            // The receiver may deny the whole topic.
            probe =
                    later.stream()
                            .filter(each -> !each.message().topic().equals(topic))
                            .findFirst()
                            .orElse(later.getFirst());
        }
        if (probe != null) {
            failures = 0;
        }
        return probe;
    }

    void probed(Transfer probe, boolean accepted) {
        probeAccepted = accepted;
        sizeBound = Math.min(sizeBound, probe.bytes());
    }
}
