package io.rotamq.core.owner;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Clients that wait until this node owns their sessions, and what the registry answers. Whoever
 * comes while another waits for the same session waits with it. Owned by the shard.
 */
public final class Entrances {
    private final Loop loop;
    private final Owners owners;
    private final Outcome outcome;
    private final Map<String, Attempt> attempts = new HashMap<>();

    public Entrances(Loop loop, Owners owners, Outcome outcome) {
        this.loop = loop;
        this.owners = owners;
        this.outcome = outcome;
    }

    /** A CONNECT, or a node's hand-over, that waits for its session. */
    public interface Entrance {
        /** This node owns the session; what another had of it is here. */
        void open();

        void refused(String reason);
    }

    /** What is wanted of the node that had the session. */
    public enum Wish {
        ALL,
        /** That it ends the session. */
        CLEAN,
        /** It is here already, and its will stays in the record. */
        NOTHING
    }

    /** Hears what becomes of it, on the shard. */
    public interface Outcome {
        /** Those who wait do so until {@link #open}. */
        void owned(String clientId, Ownership ownership, @Nullable OwnerRecord before, Wish wish);

        /** Nobody waits any more. */
        void refused(String clientId);
    }

    /** A client, and how it would ask for its session. */
    private record Waiter(Entrance entrance, OwnerRecord wanted, Wish wish) {}

    public boolean has(String clientId) {
        return attempts.containsKey(clientId);
    }

    public boolean isEmpty() {
        return attempts.isEmpty();
    }

    /** Gets the session of a client that connects, whoever owns it. */
    public void acquire(String clientId, OwnerRecord wanted, Wish wish, Entrance entrance) {
        Attempt attempt = attempts.get(clientId);
        if (attempt == null) {
            new Attempt(clientId, wanted, wish, _ -> true, entrance).begin();
        } else {
            attempt.others.add(new Waiter(entrance, wanted, wish));
        }
    }

    /**
     * Gets a session that is here already, stored or handed over, and that nobody {@linkplain #has
     * waits for}.
     *
     * @param free whether a record, or that there is none, lets this node have it
     */
    public void claim(
            String clientId,
            long expiry,
            Predicate<@Nullable OwnerRecord> free,
            @Nullable Entrance entrance) {
        new Attempt(clientId, owners.record(expiry, null), Wish.NOTHING, free, entrance).begin();
    }

    public void open(String clientId) {
        Attempt attempt = Objects.requireNonNull(attempts.remove(clientId));
        if (attempt.first != null) {
            attempt.first.open();
        }
        attempt.others.forEach(waiter -> waiter.entrance().open());
    }

    private final class Attempt implements Acquisition.Bidder {
        private final String clientId;
        private final OwnerRecord wanted;
        private final Predicate<@Nullable OwnerRecord> free;

        /** They came later, and try for themselves if this attempt fails. */
        private final List<Waiter> others = new ArrayList<>(0);

        private Wish wish;
        private @Nullable Entrance first;

        Attempt(
                String clientId,
                OwnerRecord wanted,
                Wish wish,
                Predicate<@Nullable OwnerRecord> free,
                @Nullable Entrance first) {
            this.clientId = clientId;
            this.wanted = wanted;
            this.wish = wish;
            this.free = free;
            this.first = first;
        }

        void begin() {
            attempts.put(clientId, this);
            new Acquisition(clientId, owners, loop, this).begin();
        }

        @Override
        public @Nullable OwnerRecord bid(@Nullable OwnerRecord present) {
            if (!free.test(present)) {
                return null;
            }
            return wish == Wish.NOTHING && present != null
                    ? wanted.with(wanted.expiry(), present.will())
                    : wanted;
        }

        /**
         * Clients are not kept waiting, and the clean start of one that is refused ends nothing.
         */
        @Override
        public void delayed(String reason) {
            if (wish != Wish.NOTHING) {
                wish = Wish.ALL;
                refuseFirst(reason);
            }
            others.forEach(waiter -> waiter.entrance().refused(reason));
            others.clear();
        }

        private void refuseFirst(String reason) {
            if (first != null) {
                first.refused(reason);
                first = null;
            }
        }

        @Override
        public void owned(Ownership ownership, @Nullable OwnerRecord before) {
            outcome.owned(clientId, ownership, before, wish);
        }

        @Override
        public void failed(String reason) {
            attempts.remove(clientId);
            refuseFirst(reason);
            others.forEach(next -> acquire(clientId, next.wanted(), next.wish(), next.entrance()));
            if (others.isEmpty()) {
                outcome.refused(clientId);
            }
        }
    }
}
