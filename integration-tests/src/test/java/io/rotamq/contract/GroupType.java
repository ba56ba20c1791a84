package io.rotamq.contract;

import io.rotamq.testkit.FullCheck;
import java.util.Locale;

/** A plain group's strategy, or a durable group's type. */
enum GroupType {
    PLAIN_ROUND_ROBIN_PER_GROUP,
    PLAIN_KEY_SHARED,
    PLAIN_FAILOVER,
    PLAIN_EXCLUSIVE,
    DURABLE_SHARED,
    DURABLE_KEY_SHARED,
    /** {@code key_shared} with {@code affinity: none}. */
    DURABLE_NO_AFFINITY,
    DURABLE_FAILOVER,
    DURABLE_EXCLUSIVE,
    // The rest differ from the first only in the choice of a member, and run in the full check.
    PLAIN_ROUND_ROBIN,
    PLAIN_RANDOM,
    PLAIN_LOCAL,
    PLAIN_LEAST_INFLIGHT,
    PLAIN_STICKY,
    PLAIN_HASH_CLIENTID,
    PLAIN_HASH_TOPIC;

    /**
     * The short run tries {@code exclusive}, which is failover with one member, only standalone.
     */
    boolean isInThisRun(Deployment brokers) {
        return FullCheck.IS_ON
                || (compareTo(DURABLE_EXCLUSIVE) <= 0
                        && (brokers.size() == 1 || allowsSeveralMembers()));
    }

    /**
     * Whether rules that wait for a timeout are tried on it. The short run takes one plain and one
     * durable type, since {@code AckTimeoutTest} has all on the simulated clock.
     */
    boolean isTimed() {
        return FullCheck.IS_ON || this == PLAIN_ROUND_ROBIN_PER_GROUP || this == DURABLE_KEY_SHARED;
    }

    /**
     * Of the timed types. The others take a job back at once, and resend it under a new identifier.
     */
    boolean awaitsLateAnswers() {
        return this == DURABLE_SHARED || (isTimed() && !isDurable() && !isKeyShared());
    }

    boolean isDurable() {
        return name().startsWith("DURABLE_");
    }

    /** The value of {@code strategy} or {@code type}. */
    String strategy() {
        return this == DURABLE_NO_AFFINITY
                ? "key_shared"
                : name().substring(name().indexOf('_') + 1).toLowerCase(Locale.ROOT);
    }

    boolean isKeyShared() {
        return strategy().equals("key_shared");
    }

    boolean allowsSeveralMembers() {
        return !strategy().equals("exclusive");
    }

    /** Whether one publisher's jobs for other keys may overtake a job that keeps failing. */
    boolean letsOthersOvertake() {
        return switch (strategy()) {
            case "failover", "exclusive", "sticky", "hash_clientid", "hash_topic" -> false;
            default -> true;
        };
    }
}
