package io.rotamq.core.connection;

import io.rotamq.core.connection.GroupAdmission.Accepted;
import io.rotamq.core.connection.GroupAdmission.Decision;
import io.rotamq.core.connection.GroupAdmission.JoinRequest;
import io.rotamq.core.connection.GroupAdmission.Kind;
import io.rotamq.core.connection.GroupAdmission.Refused;
import io.rotamq.core.connection.SubscribeHandler.Answer;
import io.rotamq.core.plaingroup.Worker;
import io.rotamq.core.plaingroup.choice.ChoiceRequest;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SubscribeResult;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.stream.StreamSubscribe;
import io.rotamq.core.stream.StreamSubscribe.Admission;
import io.rotamq.core.worker.progress.PartitionProgress;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Adds a session to the groups that one SUBSCRIBE names. Owned by the client's shard. */
final class GroupJoins {
    static final Answer NO_GROUP =
            new Answer(
                    ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR,
                    "only a group has a type and a key: subscribe to $share/NAME/FILTER");

    /** A repeatable user property: a glob of the routing keys that the client accepts. */
    private static final String KEY_FILTER = "key-filter";

    private static final int MAX_GLOBS = 100;
    private static final int MAX_GLOBS_LENGTH = 1_024;
    private static final String TOO_MANY_GLOBS =
            "no more than " + MAX_GLOBS + " key filters with " + MAX_GLOBS_LENGTH + " characters";

    private final GroupAdmission admission;
    private final Subscribe subscribe;
    private final Session session;
    private final StreamSubscribe durable;
    private final AdmissionRace race;
    private final @Nullable KeyFilter keys;
    private final boolean lacksGroup;

    GroupJoins(
            EventLoop loop,
            GroupAdmission admission,
            Subscribe subscribe,
            Session session,
            StreamSubscribe durable) {
        this.admission = admission;
        this.subscribe = subscribe;
        this.session = session;
        this.durable = durable;
        this.race = new AdmissionRace(loop, admission, session);
        this.keys = keyFilter(subscribe);
        this.lacksGroup =
                durable.request() instanceof ChoiceRequest.Asked
                        && subscribe.requests().stream()
                                .map(each -> SubscriptionFilter.parse(each.filter()))
                                .noneMatch(filter -> filter != null && filter.isShared());
    }

    AdmissionRace race() {
        return race;
    }

    /** Whether the packet asks for a type, and names no group that could have it. */
    boolean lacksGroup() {
        return lacksGroup;
    }

    /** The client's key filters; null if they exceed the limits. */
    static @Nullable KeyFilter keyFilter(Subscribe subscribe) {
        List<String> globs = new ArrayList<>(0);
        int length = 0;
        for (UserProperty property : subscribe.userProperties()) {
            if (property.name().equals(KEY_FILTER)) {
                globs.add(property.value());
                length += property.value().length();
            }
        }
        boolean tooMuch = globs.size() > MAX_GLOBS || length > MAX_GLOBS_LENGTH;
        return tooMuch ? null : KeyFilter.of(globs);
    }

    /** Joins the group at this position of the packet, if its rules allow it. */
    Answer join(int position, SubscriptionFilter filter, int qos) {
        if (keys == null) {
            return new Answer(ReasonCode.QUOTA_EXCEEDED, TOO_MANY_GLOBS);
        }
        Kind kind = Kind.PLAIN;
        switch (durable.admit(filter, qos)) {
            case Admission.Refused(var code, var reason) -> {
                return new Answer(code, reason);
            }
            case Admission.Durable(boolean exclusive) ->
                    kind = exclusive ? Kind.DURABLE_EXCLUSIVE : Kind.DURABLE;
            case Admission.Ordinary() -> {}
        }
        int granted = kind == Kind.PLAIN ? qos : Math.min(qos, 1);
        JoinRequest request =
                new JoinRequest(filter, session.clientId(), granted, durable.request(), kind);
        return admission.routes().withAdmissionLock(() -> join(position, request));
    }

    private Answer join(int position, JoinRequest request) {
        SubscriptionFilter filter = request.filter();
        Worker before = worker(filter);
        boolean subscribed = before != null && !before.isTentative();
        Decision decision = admission.decide(request, subscribed);
        if (decision instanceof Refused(var code, var reason)) {
            return new Answer(code, reason);
        }
        Accepted accepted = (Accepted) decision;
        String checkpointName = PartitionProgress.requested(subscribe.userProperties());
        if (checkpointName != null) {
            session.nameCheckpoints(checkpointName);
        }
        SubscribeResult result =
                session.subscriptionEditor()
                        .withJobDetails(durable.wantsDetails())
                        .subscribe(
                                filter,
                                subscribe.requests().get(position),
                                request.qos(),
                                subscribe.subscriptionId(),
                                Objects.requireNonNull(keys),
                                durable.isExplicit(),
                                accepted.terms(!subscribed));
        return switch (result) {
            case NEW, REPLACED -> {
                if (admission.cluster() != null
                        && !subscribed
                        && (accepted.first() || accepted.contested())) {
                    race.enter(position, request, Objects.requireNonNull(worker(filter)));
                }
                yield Answer.granted(request.qos());
            }
            case NO_MEMORY -> Answer.EXHAUSTED;
            case GROUP_FULL ->
                    new Answer(
                            ReasonCode.QUOTA_EXCEEDED,
                            "the group has as many workers as it may: "
                                    + admission.routes().settingsOf(filter).maximumWorkers());
        };
    }

    private @Nullable Worker worker(SubscriptionFilter filter) {
        Subscription subscription = session.subscription(filter);
        return subscription == null ? null : subscription.worker();
    }
}
