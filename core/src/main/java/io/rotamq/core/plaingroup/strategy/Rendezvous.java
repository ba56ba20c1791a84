package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.plaingroup.strategy.DispatchAttempt.Answer;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Rendezvous (highest random weight) hashing. Each worker's weight for a hash depends only on that
 * hash and its client identifier, and the heaviest worker owns the hash. So all nodes that know the
 * workers agree, a new worker takes only the hashes that it owns, and only a leaving worker's
 * hashes are reassigned.
 *
 * <p>A message waits for an owner that is connected but full. If the owner is unavailable, the
 * other workers are tried in order of weight.
 *
 * <p>A table of slots would be coarse or large, and a hash ring moves more keys than it must.
 */
public final class Rendezvous {
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private Rendezvous() {}

    /** Selects the workers that may own a hash. */
    interface Eligibility {
        Eligibility ALL = worker -> true;

        boolean isEligible(Candidate worker);
    }

    /**
     * Which worker owns each message, at one moment. Unlike a roster's, its answers stay the same
     * when a worker subscribes again. Immutable.
     */
    public static final class Owners {
        private record Eligible(Candidate worker, KeyFilter keys) {}

        private final List<Eligible> eligible = new ArrayList<>();
        private final ToLongFunction<Message> hashOf;
        private final @Nullable RoutingKeys keys;

        /**
         * @param keys null if every worker is eligible for every message
         */
        Owners(Roster roster, ToLongFunction<Message> hashOf, @Nullable RoutingKeys keys) {
            this.hashOf = hashOf;
            this.keys = keys;
            for (int i = 0; i < roster.rotationSize(); i++) {
                Candidate worker = roster.inRotation(i);
                if (keys == null || worker.grant().qos() > 0) {
                    eligible.add(new Eligible(worker, worker.keys()));
                }
            }
        }

        /** Null if no worker is eligible. */
        public @Nullable Candidate of(Message message) {
            long hash = hashOf.applyAsLong(message);
            Candidate heaviest = null;
            long most = Long.MIN_VALUE;
            for (Eligible each : eligible) {
                long weight = weight(hash, each.worker.hash());
                if (weight > most && (keys == null || keys.of(message).isAcceptedBy(each.keys))) {
                    heaviest = each.worker;
                    most = weight;
                }
            }
            return heaviest;
        }

        /** Whether both have the same workers, with the same key filters. */
        public boolean hasSameWorkers(Owners other) {
            return eligible.equals(other.eligible);
        }
    }

    /** The hash's owner, or its fallback, if that worker takes the message; else null. */
    static @Nullable Candidate choose(
            Roster roster, long hash, Eligibility eligible, DispatchAttempt attempt) {
        int index = owner(roster, hash, eligible, attempt);
        return index < 0 ? null : tryOwner(roster, index, hash, eligible, attempt);
    }

    /** Tries the owner at the given rotation index, and the fallbacks if it is unavailable. */
    static @Nullable Candidate tryOwner(
            Roster roster, int index, long hash, Eligibility eligible, DispatchAttempt attempt) {
        Candidate owner = roster.inRotation(index);
        Answer answer = attempt.tryOwner(owner);
        if (answer == Answer.UNAVAILABLE) {
            return tryFallbacks(roster, hash, eligible, index, attempt);
        }
        return answer == Answer.ACCEPTED ? owner : null;
    }

    @SuppressWarnings("ReferenceEquality") // ALL is a singleton
    private static int owner(
            Roster roster, long hash, Eligibility eligible, DispatchAttempt attempt) {
        HashOwnerCache known = attempt.hashOwners();
        // During a strategy change, shards choose by key and by plain hash from the same roster.
        // Their owners differ, so they need separate cache entries.
        long entry = eligible == Eligibility.ALL ? hash : ~hash;
        int index = known.get(roster.stamp(), entry);
        if (index == HashOwnerCache.UNKNOWN) {
            index = heaviest(roster, hash, eligible);
            known.put(roster.stamp(), entry, index);
        }
        return index;
    }

    /** The owner's rotation index; negative if no worker is eligible. */
    static int heaviest(Roster roster, long hash, Eligibility eligible) {
        long[] workers = roster.hashes();
        int heaviest = HashOwnerCache.NO_OWNER;
        long most = Long.MIN_VALUE;
        for (int i = 0; i < workers.length; i++) {
            long weight = weight(hash, workers[i]);
            if (weight > most && eligible.isEligible(roster.inRotation(i))) {
                heaviest = i;
                most = weight;
            }
        }
        return heaviest;
    }

    /** Tries the other workers in order of weight. This is rare, so it can afford a sort. */
    private static @Nullable Candidate tryFallbacks(
            Roster roster, long hash, Eligibility eligible, int owner, DispatchAttempt attempt) {
        for (int index : heaviestFirst(roster, hash)) {
            Candidate worker = roster.inRotation(index);
            if (index == owner || !eligible.isEligible(worker)) {
                continue;
            }
            Answer answer = attempt.tryOwner(worker);
            if (answer != Answer.UNAVAILABLE) {
                return answer == Answer.ACCEPTED ? worker : null;
            }
        }
        return null;
    }

    /**
     * The rotation indexes in descending order of weight. Different clients never have equal
     * weights, so nodes agree even though their rotations are ordered differently.
     */
    static int[] heaviestFirst(Roster roster, long hash) {
        long[] workers = roster.hashes();
        return IntStream.range(0, workers.length)
                .boxed()
                .sorted((a, b) -> Long.compare(weight(hash, workers[b]), weight(hash, workers[a])))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    /** The worker with the greatest weight owns the hash. */
    public static long weight(long hash, long worker) {
        return mix(hash ^ worker);
    }

    /** A topic's 32-bit hash code, spread over 64 bits. */
    static long hash(TopicName topic) {
        return mix(topic.hashCode());
    }

    /** A hash of 64 bits, the same on every node. Stored partitions depend on it. */
    public static long hash(String text) {
        int length = text.length();
        long state = length;
        int at = 0;
        for (; at + 4 <= length; at += 4) {
            long word =
                    text.charAt(at)
                            | (long) text.charAt(at + 1) << 16
                            | (long) text.charAt(at + 2) << 32
                            | (long) text.charAt(at + 3) << 48;
            state = Long.rotateLeft((state ^ word) * MULTIPLIER, 29);
        }
        for (; at < length; at++) {
            state = Long.rotateLeft((state ^ text.charAt(at)) * MULTIPLIER, 29);
        }
        return mix(state);
    }

    /**
     * A bijective mixer in which every output bit depends on every input bit, so it adds no
     * collisions.
     */
    public static long mix(long word) {
        long mixed = (word ^ word >>> 30) * 0xBF58_476D_1CE4_E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D0_49BB_1331_11EBL;
        return mixed ^ mixed >>> 31;
    }
}
