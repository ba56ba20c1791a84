package io.rotamq.core.connection;

import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.connection.SubscribeChecks.Grantable;
import io.rotamq.core.connection.SubscribeChecks.Granted;
import io.rotamq.core.connection.SubscribeChecks.Refused;
import io.rotamq.core.connection.access.AccessRequest;
import io.rotamq.core.plaingroup.choice.JoinTerms;
import io.rotamq.core.plaingroup.strategy.KeyFilter;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.retained.RetainedStore;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.session.AckHandler;
import io.rotamq.core.session.Session;
import io.rotamq.core.session.SubscribeResult;
import io.rotamq.core.session.Subscription;
import io.rotamq.core.stream.StreamSubscribe;
import io.rotamq.core.stream.Streams;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.mqtt.Suback;
import io.rotamq.mqtt.Subscribe;
import io.rotamq.mqtt.SubscribeRequest;
import io.rotamq.mqtt.Unsubscribe;
import io.rotamq.mqtt.UserProperty;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Handles SUBSCRIBE and UNSUBSCRIBE. Owned by one shard. */
public final class SubscribeHandler {
    private static final List<ReasonCode> GRANTED =
            List.of(ReasonCode.SUCCESS, ReasonCode.GRANTED_QOS_1, ReasonCode.GRANTED_QOS_2);

    private static final String NOT_STORED = "the durable group could not be stored";
    private static final int MAX_POSTPONED = 256;

    private final EventLoop loop;
    private final Routes routes;
    private final Streams streams;
    private final RetainedStore retained;
    private final @Nullable Cluster cluster;
    private final GroupAdmission admission;
    private final SubscribeChecks checks;

    /**
     * The SUBSCRIBE and UNSUBSCRIBE packets of clients whose declaration or lookup is pending, in
     * order.
     */
    private final Map<ClientConnection, List<Runnable>> postponed = new HashMap<>();

    public SubscribeHandler(
            EventLoop loop,
            Routes routes,
            Streams streams,
            RetainedStore retained,
            @Nullable Cluster cluster) {
        this.loop = loop;
        this.routes = routes;
        this.streams = streams;
        this.retained = retained;
        this.cluster = cluster;
        this.checks = new SubscribeChecks(loop, routes);
        this.admission = new GroupAdmission(routes, loop, cluster);
    }

    /** Several filters act like consecutive SUBSCRIBEs with one SUBACK [MQTT-3.8.4-5]. */
    void subscribe(Subscribe subscribe, ConnectionState peer, ClientConnection client) {
        if (postpones(client, () -> subscribe(subscribe, peer, client))
                || (peer.isV5() && checks.isViolation(subscribe, client))) {
            return;
        }
        GroupLookup lookup = GroupLookup.of(subscribe, streams);
        if (lookup != null) {
            lookUp(lookup, peer, client);
            return;
        }
        subscribe(
                subscribe,
                peer,
                client,
                new StreamSubscribe(
                        streams,
                        loop.index(),
                        peer.session().clientId(),
                        peer.isV5(),
                        subscribe.userProperties(),
                        peer.foundGroup));
    }

    private void subscribe(
            Subscribe subscribe,
            ConnectionState peer,
            ClientConnection client,
            StreamSubscribe durable) {
        // A message acknowledged before this SUBSCRIBE must not match it, except as a retained one.
        loop.catchUp();
        if (client.isClosed() || declaresFirst(subscribe, peer, client, durable)) {
            return;
        }
        long since = loop.storage().written();
        List<ReasonCode> codes = new ArrayList<>(subscribe.requests().size());
        List<Subscription> replays = new ArrayList<>(0);
        String problem = null;
        GroupJoins joins = new GroupJoins(loop, admission, subscribe, peer.session(), durable);
        int id = subscribe.subscriptionId();
        boolean describes = GroupDescription.isRequested(subscribe);
        SubscriptionFilter described = null;

        SubscriptionRollback rollback =
                new SubscriptionRollback(cluster, subscribe, peer.session(), joins.race());
        for (SubscribeRequest request : subscribe.requests()) {
            Grantable grantable = checks.examine(subscribe, request, peer);
            Answer answer =
                    switch (grantable) {
                        case Refused(var code, var reason) -> new Answer(code, reason);
                        case Granted(var filter) when filter.isShared() ->
                                joins.join(codes.size(), filter, grantedQos(request));
                        case Granted _ when joins.lacksGroup() -> GroupJoins.NO_GROUP;
                        case Granted(var filter) ->
                                grant(filter, plainOptions(request, client), id, peer, replays);
                    };
            codes.add(answer.code());
            if (describes
                    && described == null
                    && grantable instanceof Granted(var filter)
                    && filter.isShared()) {
                described = filter;
                AckHandler.numberAttempts(peer.session());
            }
            // A worker that asks what the group is expects to hear that it is plain.
            if (answer.code().isError()
                    && !(describes && StreamSubscribe.isNotDurable(answer.problem()))) {
                reportRefusal(answer, request, peer);
            }
            problem = problem == null ? answer.problem() : problem;
        }
        Suback decided = new Suback(subscribe.packetId(), codes, new Details(problem, List.of()));
        SubscriptionFilter group = described;
        Supplier<Suback> suback =
                () -> describe(rollback.apply(decided, client, loop.meter()), group);
        Runnable reply = () -> client.send(suback.get(), since);
        Session session = peer.session();
        if (cluster != null) {
            acknowledgeLater(cluster, granted(subscribe, codes), replays, session, joins, reply);
        } else if (session.isDurable()) {
            // The retained replay is committed before the SUBACK.
            replay(replays, session);
            acknowledge(client, durable, reply);
        } else {
            acknowledge(client, durable, reply);
            replay(replays, session);
        }
    }

    /**
     * In a cluster, a SUBSCRIBE that declares a durable group is handled once all nodes know it, or
     * live messages would overtake stored ones.
     */
    private boolean declaresFirst(
            Subscribe subscribe,
            ConnectionState peer,
            ClientConnection client,
            StreamSubscribe durable) {
        if (cluster == null
                || subscribe.userProperties().isEmpty()
                || streams.catalog().streams().isEmpty()
                || GroupJoins.keyFilter(subscribe) == null) {
            return false;
        }

        for (SubscribeRequest request : subscribe.requests()) {
            if (checks.examine(subscribe, request, peer) instanceof Granted(var filter)
                    && filter.isShared()) {
                durable.admit(filter, grantedQos(request));
            }
        }
        if (!durable.isDeclaring()) {
            return false;
        }
        postponed.put(
                client,
                new ArrayList<>(List.of(() -> subscribe(subscribe, peer, client, durable))));
        // Outside the mailbox, which subscribe() drains.
        durable.afterCommit(_ -> loop.schedule(loop.now(), () -> resume(client)));
        return true;
    }

    /** A lookup may ask other nodes, so a client gets one at a time. */
    private void lookUp(GroupLookup lookup, ConnectionState peer, ClientConnection client) {
        postponed.put(client, new ArrayList<>(0));
        Consumer<Suback> reply =
                suback -> {
                    if (!client.isClosed()) {
                        client.send(suback);
                    }
                    // Outside the mailbox, which subscribe() drains.
                    loop.schedule(loop.now(), () -> resume(client));
                };
        Consumer<Suback> later = suback -> loop.execute(() -> reply.accept(suback));
        Runnable answer =
                () -> {
                    if (client.isClosed()) {
                        loop.schedule(loop.now(), () -> resume(client));
                        return;
                    }
                    Suback outage = lookup.reportRefusals(peer, loop.meter());
                    if (outage == null) {
                        lookup.answer(peer, later);
                    } else {
                        later.accept(outage);
                    }
                };
        Deque<AccessRequest> undecided = peer.access.unanswered(lookup.joining());
        if (undecided == null) {
            answer.run();
        } else {
            peer.access.ask(undecided, () -> !client.isClosed(), answer);
        }
    }

    private boolean postpones(ClientConnection client, Runnable packet) {
        List<Runnable> queue = postponed.get(client);
        if (queue != null && queue.add(packet) && queue.size() > MAX_POSTPONED) {
            client.disconnect(ReasonCode.QUOTA_EXCEEDED, "too many requests behind a declaration");
        }
        return queue != null;
    }

    private void resume(ClientConnection client) {
        Objects.requireNonNull(postponed.remove(client)).forEach(Runnable::run);
    }

    private void reportRefusal(Answer answer, SubscribeRequest request, ConnectionState peer) {
        String detail = answer.problem() + ": " + request.filter();
        loop.meter().refuse(Operation.SUBSCRIBE, answer.code(), peer.identity, detail);
        peer.session().subscriptionEditor().denied(request.filter(), answer.code());
    }

    /** As late as possible, since a race may still decide what the group is. */
    private Suback describe(Suback suback, @Nullable SubscriptionFilter group) {
        if (group == null) {
            return suback;
        }
        List<UserProperty> description =
                GroupDescription.of(
                        group,
                        routes,
                        streams.catalog(),
                        loop.settings().sessions().maximumInflight());
        Details details = new Details(suback.details().reasonString(), description);
        return new Suback(suback.packetId(), suback.reasonCodes(), details);
    }

    private static void acknowledge(
            ClientConnection client, StreamSubscribe durable, Runnable reply) {
        durable.afterCommit(stored -> {
            if (stored) {
                reply.run();
            } else {
                client.disconnect(ReasonCode.UNSPECIFIED_ERROR, NOT_STORED);
            }
        });
    }

    /** Retained messages wait too, or one that another node accepts meanwhile would be missed. */
    private void acknowledgeLater(
            Cluster cluster,
            List<SubscriptionFilter> granted,
            List<Subscription> replays,
            Session session,
            GroupJoins joins,
            Runnable reply) {
        Runnable resumeReplays = session.subscriptionEditor().holdRetained(replays);
        Runnable both =
                () -> {
                    reply.run();
                    resumeReplays.run();
                };
        new DeferredAck(loop, cluster, session.clientId(), granted, both).subscribed(joins.race());
    }

    private void replay(List<Subscription> subscriptions, Session session) {
        for (Subscription subscription : subscriptions) {
            TopicFilter filter = subscription.filter().filter();
            session.subscriptionEditor().sendRetained(subscription, retained.matching(filter));
        }
    }

    private static List<SubscriptionFilter> granted(Subscribe subscribe, List<ReasonCode> codes) {
        List<SubscriptionFilter> granted = new ArrayList<>(codes.size());
        for (int i = 0; i < codes.size(); i++) {
            String text = subscribe.requests().get(i).filter();
            SubscriptionFilter filter = SubscriptionFilter.parse(text);
            if (filter != null && !codes.get(i).isError()) {
                granted.add(filter);
            }
        }
        return granted;
    }

    void unsubscribe(Unsubscribe unsubscribe, ConnectionState peer, ClientConnection client) {
        if (!postpones(client, () -> unsubscribe(unsubscribe, peer, client))) {
            new UnsubscribeHandler(loop, cluster).unsubscribe(unsubscribe, peer.session(), client);
        }
    }

    /** The SUBACK result for one filter. */
    record Answer(ReasonCode code, @Nullable String problem) {
        static final Answer EXHAUSTED =
                new Answer(
                        ReasonCode.QUOTA_EXCEEDED,
                        "too many long filters, or no memory for subscriptions");

        static Answer granted(int qos) {
            return new Answer(GRANTED.get(qos), null);
        }
    }

    /** Whether the group is durable, or this packet would make it so. */
    boolean joinsDurable(Subscribe subscribe, SubscriptionFilter group) {
        return streams.isDurable(group)
                || new StreamSubscribe(
                                streams, loop.index(), "", true, subscribe.userProperties(), null)
                        .wouldDeclare(group);
    }

    /** An MQTT 3 bridge cannot ask for No Local, without which its messages would loop. */
    private static SubscribeRequest plainOptions(
            SubscribeRequest request, ClientConnection client) {
        return client.transport().isBridge()
                ? new SubscribeRequest(request.filter(), request.qos(), true, true, 0)
                : request;
    }

    private int grantedQos(SubscribeRequest request) {
        return Math.min(request.qos(), loop.settings().protocol().maximumQos());
    }

    private Answer grant(
            SubscriptionFilter filter,
            SubscribeRequest request,
            int identifier,
            ConnectionState peer,
            List<Subscription> replays) {
        Session session = peer.session();
        int qos = grantedQos(request);
        SubscribeResult outcome =
                session.subscriptionEditor()
                        .subscribe(
                                filter,
                                request,
                                qos,
                                identifier,
                                KeyFilter.ALL_KEYS,
                                false,
                                JoinTerms.NONE);
        if (outcome == SubscribeResult.NO_MEMORY) {
            return Answer.EXHAUSTED;
        }
        boolean isNew = outcome == SubscribeResult.NEW;
        Subscription subscription = session.subscription(filter);
        if (subscription != null && replaysRetained(filter, request, isNew)) {
            replays.add(subscription);
        }
        return Answer.granted(qos);
    }

    /**
     * A shared subscription gets no retained messages [MQTT-4.8.2]; others follow Retain Handling.
     */
    private static boolean replaysRetained(
            SubscriptionFilter filter, SubscribeRequest request, boolean isNew) {
        return !filter.isShared()
                && (request.retainHandling() == 0 || (request.retainHandling() == 1 && isNew));
    }
}
