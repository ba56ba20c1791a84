package io.rotamq.core.session;

/** What became of a request for a subscription. */
public enum Subscribed {
    NEW,
    /** It takes the place of the one before. */
    REPLACED,
    /** The rules of the group allow no more members. */
    GROUP_FULL,
    /** There is no memory for it. */
    EXHAUSTED
}
