package io.rotamq.server.group.sharing;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.config.sharing.SharingRules;

/** The rules of share groups, for the admin API. Thread-safe. */
public interface Sharing {
    /** A copy of the rules whose changes are checked like any other, and go no further. */
    Sharing dryRun();

    /** The rules in force. */
    SharingRules rules();

    /** Why this node cannot apply some of the cluster's rules; empty if it applies all. */
    default String problem() {
        return "";
    }

    /** etcd did not confirm a change of the cluster's rules; the message is for the operator. */
    final class UnconfirmedChangeException extends Exception {
        private static final long serialVersionUID = 1L;

        public UnconfirmedChangeException(String message) {
            super(message, null, false, false);
        }
    }

    /**
     * Sets a rule, as {@link SharingRules#with} says. The change applies to the next message.
     *
     * @throws ConfigurationException when there are too many rules, or the rule could not take
     *     effect
     * @throws UnconfirmedChangeException in a cluster, when etcd did not confirm the change
     * @throws io.rotamq.core.port.StoreException when it cannot be stored; nothing is changed then
     */
    void set(SharingRule rule, boolean merged)
            throws ConfigurationException, UnconfirmedChangeException;

    /**
     * Removes the runtime rule with these patterns; false if there is none.
     *
     * @throws UnconfirmedChangeException as {@link #set}
     * @throws io.rotamq.core.port.StoreException when that cannot be stored
     */
    boolean reset(Glob share, Glob filter) throws UnconfirmedChangeException;
}
