package io.rotamq.core.port;

import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.connection.ratelimit.RateLimit;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.Objects;
import java.util.function.Consumer;

/** Decides what a client may publish and subscribe to. Called on its loop: must not block. */
public interface Authorizer {
    /** Allows everything. */
    Authorizer ALLOW_ALL =
            new Authorizer() {
                @Override
                public Decision publish(Identity client, TopicName topic) {
                    return Decision.ALLOWED;
                }

                @Override
                public Decision subscribe(Identity client, TopicFilter filter) {
                    return Decision.ALLOWED;
                }

                @Override
                public boolean allowsEverything() {
                    return true;
                }
            };

    Decision publish(Identity client, TopicName topic);

    /** The same, for rules that depend on the QoS or the retain flag. */
    default Decision publish(Identity client, TopicName topic, int qos, boolean retain) {
        return publish(client, topic);
    }

    /** The filter is the real one, without a share prefix. */
    Decision subscribe(Identity client, TopicFilter filter);

    /** Whether the client may be a worker of a group. */
    default Decision join(Identity client, String shareName, TopicFilter filter) {
        return subscribe(client, filter);
    }

    /** Asks {@link #subscribe} or {@link #join}, as the filter requires. */
    default Decision subscribeOrJoin(Identity client, SubscriptionFilter filter) {
        String shareName = filter.shareName();
        if (shareName == null && filtersDeliveries()) {
            return Decision.ALLOWED;
        }
        return shareName == null
                ? subscribe(client, filter.filter())
                : join(client, shareName, filter.filter());
    }

    /** The same, for rules that depend on the QoS. */
    default Decision subscribeOrJoin(Identity client, SubscriptionFilter filter, int qos) {
        return subscribeOrJoin(client, filter);
    }

    /**
     * The same for a durable group. A worker takes jobs from the others for good, so permission to
     * read the group's topics is not enough.
     */
    default Decision joinDurable(Identity client, SubscriptionFilter group, int qos) {
        return subscribeOrJoin(client, group, qos);
    }

    /** Asks {@link #joinDurable} or {@link #subscribeOrJoin}, as the request requires. */
    default Decision decide(Identity client, AccessRequest.Subscribing request) {
        return request.durable()
                ? joinDurable(client, request.filter(), request.qos())
                : subscribeOrJoin(client, request.filter(), request.qos());
    }

    /** Asked at CONNECT, and again when access changes. */
    default RateLimit rateLimit(Identity client) {
        return RateLimit.NONE;
    }

    /** Whether a decision can be {@link Decision#ASK}. */
    default boolean asksService() {
        return false;
    }

    /** Whether the service's answers about {@code previous} hold for {@code client} too. */
    default boolean isSameLogin(Identity previous, Identity client) {
        return Objects.equals(previous.username(), client.username());
    }

    /** Changes when the service's answers must no longer be reused. */
    default long settingsVersion() {
        return 0;
    }

    /** Obtains a decision that was {@link Decision#ASK}. Answers once, on any thread. */
    default void ask(Identity client, AccessRequest request, Consumer<Answer> then) {
        then.accept(new Answer(Decision.ASK, 0, true));
    }

    /**
     * A service's decision.
     *
     * @param validMillis how long it may be reused
     * @param failed the service gave none, and this denial stands in for it
     */
    record Answer(Decision decision, long validMillis, boolean failed) {}

    /**
     * Whether user name and client identifier alone decide. Only then are wills and recovered
     * sessions checked, since they have no connection.
     */
    default boolean decidesByName() {
        return false;
    }

    /**
     * Whether every non-shared subscription is accepted, and {@link #receive} decides on each of
     * its messages instead. Must not change while the broker runs.
     */
    default boolean filtersDeliveries() {
        return false;
    }

    /** Whether the client may read a topic through a non-shared subscription. */
    default Decision receive(Identity client, TopicName topic) {
        return subscribe(client, Objects.requireNonNull(TopicFilter.parse(topic.toString())));
    }

    /** True while there are no rules, so that existing sessions need not be checked again. */
    default boolean allowsEverything() {
        return false;
    }

    /** Allowed, or denied with a reason for humans. */
    sealed interface Decision {
        Decision ALLOWED = new Allowed();

        /**
         * Only {@link Authorizer#ask} can tell. It is a denial, so that other callers fail closed.
         */
        Decision ASK = new Denied("the authorization service decides on each request");

        /** For a client that may only read the topics of a durable group. */
        static Decision unnamed(SubscriptionFilter group) {
            return new Denied(
                    "a durable group needs an access rule that names it, such as: rotamq acl add '"
                            + group
                            + "' --action subscribe --user USER");
        }

        record Allowed() implements Decision {}

        record Denied(String reason) implements Decision {}
    }
}
