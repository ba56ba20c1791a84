package io.rotamq.core.registry;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Facts that all nodes of a cluster share and that change slowly: small values under keys, with
 * revisions, some of them leased by the node that wrote them. No publish ever asks it.
 *
 * <p>Calls may come from any thread and never wait; answers and changes are told on threads of the
 * registry, changes one at a time and in the order of their revisions. Whoever is told neither
 * waits nor blocks.
 */
public interface Registry {
    /** An expected revision that stands for "whatever is there". */
    long ANY = -1;

    /** An expected revision that stands for "nothing is there". */
    long ABSENT = 0;

    /**
     * A fact.
     *
     * @param created revision at which the key came to be; it stays while the key is written anew
     * @param revision at which it was written last
     */
    record Entry(String key, String value, long created, long revision) {}

    /**
     * A change that is wanted.
     *
     * @param value null to remove the key
     * @param expected the revision that the key must have now; {@link #ANY}; {@link #ABSENT}
     * @param leased whether it goes with the lease of this node, should the node be lost
     */
    record Write(String key, @Nullable String value, long expected, boolean leased) {
        public static Write put(String key, String value, boolean leased) {
            return new Write(key, value, ANY, leased);
        }

        public static Write remove(String key) {
            return new Write(key, null, ANY, false);
        }
    }

    /** What became of a {@link Write}; exactly one of the methods is called, once. */
    interface Answer {
        /** It is done, and every other node will hear of it. */
        void written(long revision);

        /** The key has another revision than was expected; what is there now. */
        void conflicted(@Nullable Entry present);

        /** It is not known whether it was done: nobody answered in time, or no quorum. */
        void failed(String reason);
    }

    /** Hears what is registered, this node's own facts included. */
    interface Watcher {
        /**
         * All there is. Comes first, and again whenever changes may have been missed – lost watch,
         * compaction, a restart of the registry: it replaces all that was told before.
         */
        void snapshot(List<Entry> entries, long revision);

        /** Changes since, in order. Those of one revision come together. */
        void changed(List<Change> changes, long revision);

        /** Nothing was heard for a while: what is known may be old until the next snapshot. */
        void outdated(String reason);

        /** The lease of this node ran out: all it had leased is gone and must be written anew. */
        void leaseLost();
    }

    /** A key that was written or removed. */
    sealed interface Change {
        String key();

        record Written(Entry entry) implements Change {
            @Override
            public String key() {
                return entry.key();
            }
        }

        record Removed(String key) implements Change {}
    }

    /** How the registry is, seen from this node. */
    sealed interface State {
        record Serving() implements State {}

        /** It does not answer, or has no quorum: agreement is not to be had now. */
        record Unreachable(String reason) implements State {}
    }

    /**
     * Has one fact changed. Many of them are sent together, however they come; writes of one key
     * are done in the order of the calls.
     */
    void write(Write write, Answer answer);

    /** Reads one fact, as it is now by the agreement of the registry. */
    void read(String key, Reading reading);

    /** What a {@link #read} found; one of the methods is called, once. */
    interface Reading {
        void found(@Nullable Entry entry);

        void failed(String reason);
    }

    /** Begins to tell all facts; called once, before anything else. */
    void watch(Watcher watcher);

    State state();

    /**
     * Why the registry rejects all new values although it answers, as when its quota is used up;
     * null if it does not.
     */
    default @Nullable String writeRefusal() {
        return null;
    }
}
