package io.rotamq.core.session;

import io.rotamq.core.choice.Enrollment;
import io.rotamq.core.index.Replay;
import io.rotamq.core.route.Routes;
import io.rotamq.core.share.DispatchFence;
import io.rotamq.core.share.Group;
import io.rotamq.core.share.Member;
import io.rotamq.core.strategy.Grant;
import io.rotamq.core.strategy.KeyFilter;
import io.rotamq.core.strategy.Message;
import io.rotamq.mqtt.Internal;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Adds and removes a session's subscriptions, and deals with the messages that this affects: it
 * starts and stops retained replays, and returns a leaving member's messages to its group. A
 * short-lived view, used on the session's shard.
 */
public final class SubscriptionEditor {
    private final SessionState state;
    private final Outbox outbox;
    private final GroupNotifier groups;
    private final Routes routes;
    private boolean jobDetails;

    SubscriptionEditor(SessionState state, Outbox outbox, GroupNotifier groups, Routes routes) {
        this.state = state;
        this.outbox = outbox;
        this.groups = groups;
        this.routes = routes;
    }

    /** Whether the next subscription asks for the id, time and publisher of its jobs. */
    @Internal
    public SubscriptionEditor withJobDetails(boolean wanted) {
        jobDetails = wanted;
        return this;
    }

    /**
     * Adds or replaces a subscription; a shared one under {@link Routes#withAdmissionLock}.
     *
     * @param keys the routing keys that the session accepts as a member of a group
     */
    public SubscribeResult subscribe(
            SubscriptionFilter filter,
            SubscribeRequest options,
            int qos,
            int identifier,
            KeyFilter keys,
            boolean explicitSettlement,
            Enrollment enrollment) {
        Grant grant =
                Grant.of(
                                qos,
                                options.noLocal(),
                                options.retainAsPublished(),
                                identifier,
                                routes.nextGeneration())
                        .withExplicitSettlement(
                                explicitSettlement
                                        || filter.isShared() && outbox.sender.explicit != null)
                        .withJobDetails(jobDetails)
                        .withEnrollment(enrollment);
        if (!filter.isShared() && state.subscriptions.get(filter) == null) {
            outbox.subscribedPlain();
        }
        return state.execute(SessionCommands.subscribe(state, filter, grant, keys));
    }

    /** Changes the terms of its membership in a group, and nothing else of the subscription. */
    public void enroll(SubscriptionFilter filter, Enrollment enrollment) {
        Subscription old = Objects.requireNonNull(state.subscriptions.get(filter));
        if (!old.grant().enrollment().equals(enrollment)) {
            Grant grant = old.grant().withEnrollment(enrollment);
            KeyFilter keys = Objects.requireNonNull(old.member()).keys();
            state.execute(
                    new SessionChange.SubscriptionAdded(
                            Subscription.record(
                                    state.record().id(), filter, grant, old.since(), keys)));
        }
    }

    /** Removes a subscription; false if there was none [MQTT-3.10.4-1]. */
    public boolean unsubscribe(SubscriptionFilter filter) {
        CommandResult<Subscription> result = SessionCommands.unsubscribe(state, filter);
        if (result == null) {
            return false;
        }
        Member member = result.reply().member();
        if (member == null) {
            state.execute(result);
            outbox.stopReplay(filter);
        } else {
            Group group = member.group();
            DispatchFence fence = outbox.fence(group.hasAffinity() ? List.of(group) : List.of());
            state.execute(result);
            outbox.unfinished().returnUnsubscribed(member);
            fence.lift();
        }
        return true;
    }

    /** Sends retained messages to a new subscription, as fast as the client takes them. */
    public void replay(Subscription subscription, Replay<Message> retained) {
        outbox.replay(subscription.filter(), retained, subscription.grant());
    }

    /**
     * Removes the subscriptions and deliveries that the client may no longer have. Messages of
     * groups go to other members. Deliveries sent on the current connection stay in flight.
     *
     * @param deniedTopic asked about plain deliveries, after the subscriptions were removed
     */
    public void revoke(
            Predicate<SubscriptionFilter> deniedFilter, Predicate<TopicName> deniedTopic) {
        List<SubscriptionFilter> denied =
                state.subscriptions.values().stream()
                        .map(Subscription::filter)
                        .filter(deniedFilter)
                        .toList();
        DispatchFence fence = outbox.fence(denied.isEmpty() ? List.of() : groups.orderedGroups());
        for (SubscriptionFilter filter : denied) {
            state.execute(new SessionChange.SubscriptionRemoved(filter));
            outbox.stopReplay(filter);
        }
        outbox.unfinished().revoke(deniedFilter, deniedTopic);
        fence.lift();
    }

    /**
     * The same for paged messages, which are checked as they are read. A change of login is stored
     * with the pages, since they can outlast this process and node.
     *
     * @param denied given a topic, and whether the message may be from an earlier login
     */
    public void revokePaged(boolean loginChanged, BiPredicate<TopicName, Boolean> denied) {
        SessionPages pages = state.queue.pages();
        if (pages != null) {
            pages.revoke(loginChanged, denied);
        }
    }

    /** Removes every subscription of a session whose deliveries were already disposed of. */
    void removeAll() {
        for (Subscription each : List.copyOf(state.subscriptions.values())) {
            state.execute(new SessionChange.SubscriptionRemoved(each.filter()));
        }
    }
}
