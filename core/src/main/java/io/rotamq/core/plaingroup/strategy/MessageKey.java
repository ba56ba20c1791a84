package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.port.RoutingKey;

/**
 * The routing key of a message.
 *
 * @param rule the rule that extracted it
 * @param text the key, or a short digest of a key that is too long
 * @param hash the 64-bit hash of the whole key
 */
record MessageKey(RoutingKey rule, String text, long hash, boolean isTooLong)
        implements Rendezvous.Eligibility {
    /**
     * A longer key keeps its order and its worker, but only its digest is stored, since every
     * queued message holds a copy. Nor is it matched against globs, which takes time proportional
     * to both lengths.
     */
    static final int MAXIMUM_LENGTH = 256;

    static MessageKey of(RoutingKey rule, String text, long hash) {
        return text.length() <= MAXIMUM_LENGTH
                ? new MessageKey(rule, text, hash, false)
                : new MessageKey(rule, "…" + Long.toHexString(hash), hash, true);
    }

    /** Only a worker that acknowledges can preserve order. */
    @Override
    public boolean isEligible(Candidate worker) {
        return worker.grant().qos() > 0 && isAcceptedBy(worker);
    }

    boolean isAcceptedBy(Candidate worker) {
        return isAcceptedBy(worker.keys());
    }

    boolean isAcceptedBy(KeyFilter wanted) {
        return isTooLong ? wanted.acceptsAllKeys() : wanted.matches(text);
    }
}
