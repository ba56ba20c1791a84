package io.rotamq.core.durablegroup.source;

/** Feeds a group in place of live publishes. Called on any shard; must only post work. */
public interface GroupSource {
    /** A worker joined, left, subscribed again, connected or disconnected. */
    void workersChanged();

    /** A worker that could take nothing can take a message again. */
    void creditAvailable();

    /** It no longer feeds the group. */
    default void unbound() {}
}
