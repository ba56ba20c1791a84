package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.choice.ChoiceRequest;
import io.rotamq.core.plaingroup.choice.ClientChoice;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.plaingroup.choice.OperatorRules;
import io.rotamq.core.plaingroup.choice.RoutingKeyText;
import io.rotamq.core.plaingroup.strategy.Roster;
import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupSettings;
import io.rotamq.core.port.GroupSettings.StrategyName;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a session may join a group, and with which type and key, from the workers that
 * this node knows. Call it under {@link Routes#withAdmissionLock}. {@link AdmissionRace} asks again
 * once this node knows all who joined earlier. The registry's thread does not take that lock, so
 * workers of other nodes can change during a call.
 */
record GroupAdmission(Routes routes, EventLoop loop, @Nullable Cluster cluster) {
    private static final String OCCUPIED = "the group is exclusive and has its worker";
    private static final String NEEDS_ACKNOWLEDGEMENTS =
            "the group keeps order by acknowledgements (key_shared): subscribe with QoS 1 or 2";

    /** The kind of the group. A stream has checked the request of its workers. */
    enum Kind {
        PLAIN,
        DURABLE,
        DURABLE_EXCLUSIVE
    }

    record JoinRequest(
            SubscriptionFilter filter,
            String clientId,
            int qos,
            ChoiceRequest request,
            Kind kind) {}

    sealed interface Decision {}

    record Refused(ReasonCode code, String reason) implements Decision {}

    /**
     * @param first whether it finds no other worker, so that it decides what the group is
     * @param contested whether a worker that joins elsewhere at the same time could rule it out
     */
    record Accepted(@Nullable ClientChoice choice, boolean first, boolean contested)
            implements Decision {
        JoinTerms terms(boolean mayBeTentative) {
            return JoinTerms.of(choice, contested && mayBeTentative);
        }
    }

    /**
     * @param subscribed whether the session is a confirmed worker already
     */
    Decision decide(JoinRequest request, boolean subscribed) {
        Group group = routes.group(request.filter());
        while (true) {
            ClientChoice choice = choiceOf(group);
            Decision decision = decide(request, subscribed, group, choice);
            // Otherwise the workers that it has read may not belong to that choice.
            if (Objects.equals(choice, choiceOf(group))) {
                return decision;
            }
        }
    }

    private static @Nullable ClientChoice choiceOf(@Nullable Group group) {
        return group == null ? null : group.workers().choice();
    }

    private Decision decide(
            JoinRequest request,
            boolean subscribed,
            @Nullable Group group,
            @Nullable ClientChoice carried) {
        ClientChoice choice = carried;
        OperatorRules rules = routes.rulesOf(request.filter());
        boolean first = !hasOther(request, group, worker -> !worker.isVacant());
        boolean chooses = false;
        if (request.kind() == Kind.PLAIN
                && request.request() instanceof ChoiceRequest.Asked asked) {
            // A worker that joined before there was a choice repeats its request, now with effect.
            chooses = subscribed ? choice == null : first;
            ClientChoice wanted = chooses ? choose(asked, rules, choice, request) : choice;
            String refusal = refusal(asked, rules, wanted);
            if (refusal != null) {
                return new Refused(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, refusal);
            }
            choice = wanted;
        }

        GroupSettings settings = rules.settings(choice);
        if (settings.choice().strategy() == StrategyName.KEY_SHARED && request.qos() == 0) {
            return new Refused(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR, NEEDS_ACKNOWLEDGEMENTS);
        }
        boolean exclusive = isExclusive(request.kind(), settings);
        boolean newlyLimited =
                !subscribed || (chooses && !isExclusive(Kind.PLAIN, rules.settings(null)));
        if (exclusive && newlyLimited && isOccupied(request, group, settings)) {
            return new Refused(
                    ReasonCode.QUOTA_EXCEEDED,
                    settings.maximumWorkers() == 1
                            ? "the group has as many workers as it may: 1"
                            : OCCUPIED);
        }
        return new Accepted(choice, first, cluster != null && (chooses || exclusive));
    }

    /** Decides again for a worker that has joined; null while an earlier one could rule it out. */
    @Nullable Decision settle(JoinRequest request, Worker own) {
        // In this order: a rival that is confirmed between the two must count in one of them.
        boolean rivalled = hasEarlierRival(request, own);
        Decision decision = decide(request, false);
        return rivalled
                        && decision instanceof Accepted accepted
                        && (accepted.first() || accepted.contested())
                ? null
                : decision;
    }

    /** Whether another worker, which registered earlier, still awaits its decision. */
    private static boolean hasEarlierRival(JoinRequest request, Worker own) {
        return hasWorker(
                own.group(),
                other ->
                        other.isTentative()
                                && other.joined() > 0
                                && !other.recipient().clientId().equals(request.clientId())
                                && isEarlier(other, own));
    }

    /** Ties within a revision are broken by client identifier, so that all nodes agree. */
    private static boolean isEarlier(Worker other, Worker own) {
        return other.joined() == own.joined()
                ? other.recipient().clientId().compareTo(own.recipient().clientId()) < 0
                : own.joined() == 0 || other.joined() < own.joined();
    }

    /** A choice that the group's vacant workers carry stays if it will do. */
    private @Nullable ClientChoice choose(
            ChoiceRequest.Asked asked,
            OperatorRules rules,
            @Nullable ClientChoice carried,
            JoinRequest request) {
        if (carried != null && asked.isMetBy(rules.settings(carried))) {
            return carried;
        }
        long time =
                Math.max(loop.clock().wallMillis(), carried == null ? 0 : carried.chosenAt() + 1);
        return rules.choose(asked, time, request.clientId());
    }

    /** Does not name the client that chose: workers need not know each other. */
    private @Nullable String refusal(
            ChoiceRequest.Asked asked, OperatorRules rules, @Nullable ClientChoice choice) {
        GroupSettings settings = rules.settings(choice);
        if (!settings.get(GroupOption.CLIENT_OPTIONS)) {
            return "clients may not choose this group's type or key (sharing.client-options)";
        }
        if (asked.isMetBy(settings)) {
            return null;
        }
        boolean ofType = !asked.isTypeMetBy(settings);
        boolean named = rules.names(ofType ? GroupOption.STRATEGY : GroupOption.KEY);
        String inForce =
                ofType
                        ? "the group is %s, not %s"
                                .formatted(
                                        settings.choice()
                                                .strategy()
                                                .name()
                                                .toLowerCase(Locale.ROOT),
                                        asked.type().label())
                        : "the group's key is " + RoutingKeyText.of(settings.choice().key());
        String why = choice == null ? "its workers joined it so" : "an earlier worker chose that";
        return inForce + ": " + (named ? "an operator's rule says so" : why);
    }

    private static boolean isExclusive(Kind kind, GroupSettings settings) {
        return settings.maximumWorkers() == 1
                || kind == Kind.DURABLE_EXCLUSIVE
                || (kind == Kind.PLAIN && settings.choice().strategy() == StrategyName.EXCLUSIVE);
    }

    /** An offline session holds a plain group, but not a durable one. */
    private static boolean isOccupied(
            JoinRequest request, @Nullable Group group, GroupSettings settings) {
        boolean offlineCounts = request.kind() == Kind.PLAIN || settings.maximumWorkers() == 1;
        return hasOther(
                request,
                group,
                worker -> worker.takesPlace() && (offlineCounts || worker.recipient().isOnline()));
    }

    /** The same client's session on another node is about to end, and does not count. */
    private static boolean hasOther(
            JoinRequest request, @Nullable Group group, Predicate<Worker> counts) {
        return hasWorker(
                group,
                worker ->
                        !worker.recipient().clientId().equals(request.clientId())
                                && counts.test(worker));
    }

    private static boolean hasWorker(@Nullable Group group, Predicate<Worker> test) {
        Roster roster = group == null ? Roster.EMPTY : group.roster();
        for (int i = 0; i < roster.size(); i++) {
            if (test.test(Worker.of(roster.worker(i)))) {
                return true;
            }
        }
        return false;
    }
}
