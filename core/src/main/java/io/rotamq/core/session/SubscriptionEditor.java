package io.rotamq.core.session;

import io.rotamq.core.plaingroup.DispatchFence;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.plaingroup.strategy.Grant;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.publish.index.Replay;
import io.rotamq.core.publish.retained.RetainedReplay;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.List;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * Applies SUBSCRIBE, UNSUBSCRIBE and revoked access to one session. Besides changing its
 * subscriptions, it starts and stops the delivery of retained messages, and returns the unfinished
 * messages of a removed shared subscription to its group. Created for each operation, on the
 * session's shard.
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

    /** Whether {@link #subscribe} asks for each job's id, time and publisher as user properties. */
    public SubscriptionEditor withJobDetails(boolean wanted) {
        jobDetails = wanted;
        return this;
    }

    /**
     * Adds a subscription, or replaces the one with the same filter [MQTT-3.8.4-3]. For a shared
     * subscription, call it within {@link Routes#withAdmissionLock}.
     *
     * @param qos the granted QoS
     * @param identifier the Subscription Identifier, or 0 for none
     * @param keys the keys that the session accepts from its group
     * @param explicitSettlement whether SUBSCRIBE asked for it; CONNECT can ask for all groups
     */
    public SubscribeResult subscribe(
            SubscriptionFilter filter,
            SubscribeRequest options,
            int qos,
            int identifier,
            KeyFilter keys,
            boolean explicitSettlement,
            JoinTerms terms) {
        boolean explicitByConnect = filter.isShared() && outbox.sender.explicit != null;
        Grant grant =
                Grant.of(
                                qos,
                                options.noLocal(),
                                options.retainAsPublished(),
                                identifier,
                                routes.nextGeneration())
                        .withExplicitSettlement(explicitSettlement || explicitByConnect)
                        .withJobDetails(jobDetails)
                        .withEnrollment(terms);

        state.deniedGroup &= !filter.isShared();
        return state.execute(SessionCommands.subscribe(state, filter, grant, keys));
    }

    /** Notes a refused subscription. A worker that finds its group full keeps its session. */
    public void denied(String filter, ReasonCode code) {
        SubscriptionFilter parsed = SubscriptionFilter.parse(filter);
        state.deniedGroup |=
                parsed != null && parsed.isShared() && code != ReasonCode.QUOTA_EXCEEDED;
    }

    /** Removes a subscription that its client still wants; false if there was none. */
    public boolean expel(SubscriptionFilter filter) {
        boolean existed = unsubscribe(filter);
        state.deniedGroup |= existed && filter.isShared();
        return existed;
    }

    /**
     * Stores the group type and key that a shared subscription chose, and whether it is still
     * tentative. Its subscription options and its join time stay as they are.
     */
    public void updateEnrollment(SubscriptionFilter filter, JoinTerms terms) {
        Subscription old = Objects.requireNonNull(state.subscriptions.get(filter));
        if (!old.grant().terms().equals(terms)) {
            Grant grant = old.grant().withEnrollment(terms);
            KeyFilter keys = Objects.requireNonNull(old.worker()).keys();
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
        Worker worker = result.reply().worker();
        if (worker == null) {
            state.execute(result);
            outbox.stopReplay(filter);
        } else {
            Group group = worker.group();
            DispatchFence fence = outbox.fence(group.hasAffinity() ? List.of(group) : List.of());
            state.execute(result);
            outbox.unfinished().returnUnsubscribed(worker);
            fence.lift();
        }
        return true;
    }

    /** Sends the retained messages that match a new subscription, subject to flow control. */
    public void sendRetained(Subscription subscription, Replay<Message> retained) {
        outbox.replay(subscription.filter(), retained, subscription.grant());
    }

    /**
     * Queues and stores the retained replays of new subscriptions without reading any message yet.
     *
     * @return starts them
     */
    public Runnable holdRetained(List<Subscription> subscriptions) {
        if (subscriptions.isEmpty()) {
            return () -> {};
        }
        List<RetainedReplay> held = subscriptions.stream().map(outbox.replays()::hold).toList();
        outbox.replays().record();
        return () -> {
            held.forEach(outbox.replays()::release);
            outbox.sendQueued();
        };
    }

    /**
     * Removes the subscriptions and queued messages that the client is no longer authorized for.
     * Messages of shared subscriptions return to their groups. Those already sent on the current
     * connection stay in flight.
     *
     * @param deniedTopic tests the messages of non-shared subscriptions, once the denied
     *     subscriptions are gone
     */
    public void removeUnauthorized(
            Predicate<SubscriptionFilter> deniedFilter, Predicate<TopicName> deniedTopic) {
        List<SubscriptionFilter> denied =
                state.subscriptions.values().stream()
                        .map(Subscription::filter)
                        .filter(deniedFilter)
                        .toList();
        DispatchFence fence = outbox.fence(denied.isEmpty() ? List.of() : groups.orderedGroups());
        for (SubscriptionFilter filter : denied) {
            state.execute(new SessionChange.SubscriptionRemoved(filter));
            state.deniedGroup |= filter.isShared();
            outbox.stopReplay(filter);
        }
        outbox.unfinished().revoke(deniedFilter, deniedTopic);
        fence.lift();
    }

    /**
     * Has the session's messages on disk authorized again as they are read. A change of login is
     * stored with the pages, because they survive a restart and a migration.
     *
     * @param denied tests a topic, given whether the message may be from an earlier login
     */
    public void reauthorizePaged(boolean loginChanged, BiPredicate<TopicName, Boolean> denied) {
        SessionPages pages = state.queue.pages();
        if (pages != null) {
            pages.revoke(loginChanged, denied);
        }
    }

    /** Removes every subscription of a session whose messages were already returned or dropped. */
    void removeAll() {
        for (Subscription each : List.copyOf(state.subscriptions.values())) {
            state.execute(new SessionChange.SubscriptionRemoved(each.filter()));
        }
    }
}
