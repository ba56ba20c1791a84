package io.rotamq.server.listener.admission;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * The clients that wait for one {@link Stage}, and those that have its permits. Guarded by the
 * {@link Admission}.
 *
 * <p>A short queue is served in order of arrival. In a long one the oldest client is always about
 * to give up, so the newest goes first. Every fourth turn is the oldest's all the same, so that a
 * patient client does not starve.
 */
final class AdmissionQueue {

    static final long NEWEST_FIRST_AFTER_MILLIS = 2_000;
    private static final int OLDEST_EVERY = 4;

    final Stage stage;
    int permits;
    long turnedAway;

    private final Map<Priority, SequencedSet<AdmissionRequest>> waiting =
            new EnumMap<>(Priority.class);
    private final SequencedSet<AdmissionRequest> admitted = new LinkedHashSet<>();
    private final Map<String, SequencedSet<AdmissionRequest>> byClientId = new HashMap<>();
    private int size;
    private long turns;

    AdmissionQueue(Stage stage) {
        this.stage = stage;
        for (Priority priority : Priority.values()) {
            waiting.put(priority, new LinkedHashSet<>());
        }
    }

    int waiting() {
        return size;
    }

    int waiting(Priority priority) {
        return of(priority).size();
    }

    List<AdmissionRequest> waitingAs(String clientId) {
        SequencedSet<AdmissionRequest> attempts = byClientId.get(clientId);
        return attempts == null ? List.of() : List.copyOf(attempts);
    }

    int inProgress() {
        return admitted.size();
    }

    boolean hasPermit() {
        return admitted.size() < permits;
    }

    private SequencedSet<AdmissionRequest> of(Priority priority) {
        return Objects.requireNonNull(waiting.get(priority));
    }

    void add(AdmissionRequest request, long now) {
        request.queue = this;
        request.since = now;
        of(request.priority).add(request);
        size++;
        if (!request.holder.clientId().isEmpty()) {
            byClientId
                    .computeIfAbsent(request.holder.clientId(), _ -> new LinkedHashSet<>(2))
                    .add(request);
        }
    }

    void admit(AdmissionRequest request, long now) {
        request.queue = this;
        request.since = now;
        request.started = true;
        admitted.add(request);
    }

    /** Returns whether the ticket had a permit. */
    boolean remove(AdmissionRequest request) {
        request.queue = null;
        if (of(request.priority).remove(request)) {
            size--;
            byClientId.computeIfPresent(
                    request.holder.clientId(),
                    (_, attempts) ->
                            attempts.remove(request) && attempts.isEmpty() ? null : attempts);
        }
        return admitted.remove(request);
    }

    /** Removes the ticket whose turn it is; some must be waiting. */
    AdmissionRequest next(long now) {
        SequencedSet<AdmissionRequest> first =
                waiting.values().stream().filter(each -> !each.isEmpty()).findFirst().orElseThrow();
        AdmissionRequest next = first.getFirst();
        if (++turns % OLDEST_EVERY == 0) {
            next = older(older(next, Priority.STARTED), Priority.NEW);
        } else if (now - next.since >= NEWEST_FIRST_AFTER_MILLIS) {
            next = first.getLast();
        }
        remove(next);
        return next;
    }

    private AdmissionRequest older(AdmissionRequest request, Priority priority) {
        SequencedSet<AdmissionRequest> others = of(priority);
        return others.isEmpty() || request.since <= others.getFirst().since
                ? request
                : others.getFirst();
    }

    /** The tickets that have been waiting since that time or longer. */
    List<AdmissionRequest> waitingSince(long time) {
        List<AdmissionRequest> found = new ArrayList<>(0);
        for (SequencedSet<AdmissionRequest> tickets : waiting.values()) {
            tickets.stream().takeWhile(each -> each.since <= time).forEach(found::add);
        }
        return found;
    }

    /** A ticket that has had its permit since that time or longer; null if there is none. */
    @Nullable AdmissionRequest admittedSince(long time) {
        return admitted.isEmpty() || admitted.getFirst().since > time ? null : admitted.getFirst();
    }
}
