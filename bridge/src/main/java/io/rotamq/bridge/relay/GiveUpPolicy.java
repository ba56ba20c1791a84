package io.rotamq.bridge.relay;

import io.rotamq.mqtt.topic.TopicName;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether to give up a message that fails without a clear reason. A receiver that is full
 * fails in the same way, so it must first accept a later message, if need be a copy: the probe.
 *
 * <p>A probe overtakes the message if the receiver has just recovered. So it is the first message
 * of another topic where possible, which keeps the order of each topic.
 */
final class GiveUpPolicy {

    /** The failures before a probe, and again after one that was accepted. */
    static final int FAILURES = 2;

    /** Before a probe with the suspect's own topic, or with one that has failed already. */
    static final long REPEAT_MILLIS = 300_000;

    private static final long PROBE_INTERVAL_MILLIS = 5_000;
    private static final long SEARCH_INTERVAL_MILLIS = 250;

    private final TopicName topic;

    /** The suspect's topic, and those of the probes. */
    private final Set<TopicName> tried = new HashSet<>();

    private long patientUntil;
    private long repeatAt;
    private long failedAt;
    private long retryAt;

    /** Zero unless the last search has found no probe. */
    private long searchAt;

    /** A message that is smaller than this is a probe at once. */
    private long sizeBound;

    private int failures;
    private boolean laterAccepted;

    /**
     * @param sizeBound the suspect's size if that may be the cause, and otherwise 0
     * @param patience how long the receiver may fail before the message is doubted
     */
    GiveUpPolicy(TopicName topic, long sizeBound, long patience, long now) {
        this.topic = topic;
        this.sizeBound = sizeBound;
        this.patientUntil = now + patience;
        this.repeatAt = now + REPEAT_MILLIS;
        tried.add(topic);
    }

    /** Counts a failure of the message, and returns whether to give it up. */
    boolean failed(long now) {
        failedAt = now;
        searchAt = 0;
        return ++failures >= FAILURES && laterAccepted && now >= patientUntil;
    }

    /** Delays the next attempt, for twice as long with each failure. */
    void postpone(long minMillis, long maxMillis, long now) {
        retryAt = now + Math.min(maxMillis, minMillis << Math.clamp(failures - 1L, 0, 30));
    }

    boolean isPostponed(long now) {
        return now < retryAt;
    }

    /**
     * The message to send a copy of before the next attempt; null for none.
     *
     * @param waiting the suspect, and those behind it
     */
    @Nullable Transfer probe(Collection<Transfer> waiting, long now) {
        boolean due = failedAt >= patientUntil;
        if (failures < FAILURES || laterAccepted || now < searchAt || (!due && sizeBound == 0)) {
            return null;
        }
        List<Transfer> later =
                waiting.stream()
                        .skip(1)
                        .filter(each -> each.message().qos() > 0 && each.remainingExpiry(now) != 0)
                        .toList();
        Transfer probe =
                later.stream().filter(each -> each.bytes() < sizeBound).findFirst().orElse(null);
        if (probe == null && due) {
            probe = ofAnotherTopic(later);
        }
        if (probe == null) {
            searchAt = now + SEARCH_INTERVAL_MILLIS;
        } else {
            searchAt = 0;
            failures = 0;
        }
        return probe;
    }

    /** Topics are refused by their prefix or their depth, so the least similar one is tried. */
    private @Nullable Transfer ofAnotherTopic(List<Transfer> later) {
        boolean repeat = failedAt >= repeatAt && !later.isEmpty();
        if (repeat) {
            repeatAt = failedAt + REPEAT_MILLIS;
            tried.retainAll(Set.of(topic));
        }
        Transfer probe =
                later.stream()
                        .filter(each -> !tried.contains(each.message().topic()))
                        .min(
                                Comparator.comparingInt(this::commonPrefix)
                                        .thenComparingInt(each -> each.message().topic().length())
                                        .thenComparingLong(each -> each.sequence))
                        .orElse(repeat ? later.getFirst() : null);
        if (probe != null) {
            tried.add(probe.message().topic());
            patientUntil = failedAt + PROBE_INTERVAL_MILLIS;
        }
        return probe;
    }

    private int commonPrefix(Transfer transfer) {
        TopicName other = transfer.message().topic();
        int shorter = Math.min(topic.length(), other.length());
        int length = 0;
        while (length < shorter && topic.byteAt(length) == other.byteAt(length)) {
            length++;
        }
        return length;
    }

    /** Whether a probe is due, and none of the waiting messages can be one. */
    boolean lacksProbe() {
        return searchAt != 0 && failedAt >= patientUntil;
    }

    void probed(Transfer probe, boolean accepted) {
        sizeBound = Math.min(sizeBound, probe.bytes());
        if (accepted) {
            laterAccepted = true;
            patientUntil = 0;
            retryAt = 0;
        }
    }

    /** The receiver has accepted a message that was in flight behind the suspect. */
    void overtaken() {
        laterAccepted = true;
    }
}
