package io.rotamq.core.session;

/** The outcome of subscribing to one topic filter. */
public enum SubscribeResult {
    NEW,
    /** It replaces an earlier subscription to the same filter. */
    REPLACED,
    /** The group has reached its worker limit. */
    GROUP_FULL,
    /** The memory budget has no room for it. */
    NO_MEMORY
}
