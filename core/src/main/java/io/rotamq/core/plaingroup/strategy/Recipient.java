package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.session.flow.Window;
import org.jspecify.annotations.Nullable;

/** The session behind a worker, as its group sees it. Read by any shard. */
public interface Recipient {
    String clientId();

    /** Index of the shard that owns the session; -1 if it is on another node. */
    int shard();

    /** Whether the session is on this node. */
    default boolean isLocal() {
        return true;
    }

    /** The other node that has the session; null if it is on this one. */
    default @Nullable String node() {
        return null;
    }

    /** Whether it is a {@link Placeholder}. */
    default boolean isPlaceholder() {
        return false;
    }

    Window window();

    boolean isOnline();

    /** The current connection; null while the client is offline. */
    default @Nullable ConnectionDetails connectionDetails() {
        return null;
    }

    /** Whether the session outlasts its connection. */
    boolean isPersistent();

    /** Whether its queue can take a message while it is offline; if not, it counts as full. */
    default boolean hasOfflineRoom() {
        return true;
    }

    /** Whether the session is stored, and so survives a restart. */
    default boolean isDurable() {
        return false;
    }

    /** Whether the delivery stays within the Maximum Packet Size of the connected client. */
    boolean fits(Message message, Grant grant);

    /**
     * Only keeps its group from ending. It is never chosen: its window stays closed and nothing can
     * be queued for it.
     */
    record Placeholder(@Nullable String node, String clientId, boolean isDurable, Window window)
            implements Recipient {
        public Placeholder(@Nullable String node, String clientId, boolean isDurable) {
            this(node, clientId, isDurable, new Window());
        }

        @Override
        public int shard() {
            return -1;
        }

        @Override
        public boolean isLocal() {
            return false;
        }

        @Override
        public boolean isPlaceholder() {
            return true;
        }

        @Override
        public boolean isOnline() {
            return false;
        }

        @Override
        public boolean isPersistent() {
            return false;
        }

        @Override
        public boolean fits(Message message, Grant grant) {
            return true;
        }
    }

    /** Whether messages that were sent to it on another node are unanswered; any thread. */
    default boolean awaitsAnswers() {
        return false;
    }
}
