package io.rotamq.core.publish;

import io.rotamq.core.cluster.forward.LocalShard;
import io.rotamq.core.cluster.forward.PendingRemoteAck;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.plaingroup.Group;
import io.rotamq.core.plaingroup.strategy.Message;
import io.rotamq.core.plaingroup.strategy.Publisher;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.publish.route.Routes;
import io.rotamq.core.stream.Stream;
import io.rotamq.core.stream.StreamMatcher;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.core.stream.log.AppendListener;
import io.rotamq.core.stream.log.PublishAttempt;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicName;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The steps that every published message takes, whoever publishes it. Owned by one shard. */
public final class PublishPipeline {
    private static final Routes.Match NO_ROUTES = new Routes.Match(0, 0, new Group[0]);
    private static final Stream[] NO_STREAMS = {};

    private final EventLoop loop;
    private final MessageSequence sequence;
    private final MatchCache matches;
    private final StreamMatcher streams;
    private final PublishAdmission admission;
    private final Persistence persistence;
    private final FanOut fanOut;
    private final DelayedWriter delayed;

    /**
     * Other nodes' messages are stored in order of arrival. If a crash kept a later one without an
     * earlier one, that would be sent again and queued behind it.
     */
    private final Deque<PendingCommit> unwrittenForwards = new ArrayDeque<>();

    private enum Source {
        BROKER,
        CLIENT,
        /** Nobody can be refused now. A will was admitted with its CONNECT. */
        UNACKNOWLEDGED,
        /** Also stored as a delayed message. */
        DELAYED
    }

    public PublishPipeline(
            EventLoop loop,
            MessageSequence sequence,
            MatchCache matches,
            StreamMatcher streams,
            PublishAdmission admission,
            Persistence persistence,
            FanOut fanOut) {
        this.loop = loop;
        this.sequence = sequence;
        this.matches = matches;
        this.streams = streams;
        this.admission = admission;
        this.persistence = persistence;
        this.fanOut = fanOut;
        this.delayed = new DelayedWriter(streams.delayed(), loop);
    }

    /**
     * Publishes a message. The caller must {@linkplain PendingCommit#submit submit} the result's
     * commit, if it has one.
     */
    public PublishResult publish(Publish publish, Publisher publisher) {
        return publish(publish, publisher, null);
    }

    PublishResult publish(Publish publish, Publisher publisher, @Nullable AppendWatcher watcher) {
        return publish(publish, publisher, watcher, Source.BROKER);
    }

    private PublishResult publish(
            Publish publish, Publisher publisher, @Nullable AppendWatcher watcher, Source source) {
        if (DelayedTopic.isDelayed(publish.topic())) {
            return delay(publish, publisher, isMatched(publish.topic()), null);
        }
        // Match first: admission depends on who would have to queue the message.
        Stream[] captures = streams.matchAll(publish.topic());
        Routes.Match live = liveRoutes(matches.match(publish.topic()), captures);
        return publish(live, captures, watcher, publish, publisher, source, null);
    }

    /**
     * The same for a PUBLISH packet, whose client keeps the message until it is acknowledged. Its
     * topic is taken as it is; see {@link #delay}.
     *
     * @param session null unless it is a QoS 2 publish of a persistent session
     */
    public PublishResult publishFromClient(
            Publish publish, Publisher publisher, @Nullable SessionCommits session) {
        return publish(matches.match(publish.topic()), publish, publisher, Source.CLIENT, session);
    }

    /** A persistent session's resent QoS 2 publish is rejected, although a stream may have it. */
    public void resendRejected(Publish publish, SessionCommits session) {
        if (streams.matchAll(publish.topic()).length > 0) {
            session.numbers(loop).refused(publish.packetId());
        }
    }

    /**
     * Stores a publish to {@code $delayed}, for the caller to submit as any other.
     *
     * @param alsoAtOnce whether it also goes to the subscribers of that very topic. It is then not
     *     refused for being unfit to delay.
     */
    public PublishResult delay(
            Publish publish,
            Publisher publisher,
            boolean alsoAtOnce,
            @Nullable SessionCommits session) {
        Refused obstacle = delayed.obstacle(publish.topic());
        if (obstacle != null) {
            return alsoAtOnce ? publishFromClient(publish, publisher, session) : obstacle;
        }
        if (delayed.isCongested()) {
            return Refused.DELAY_CONGESTED;
        }
        PublishResult result =
                alsoAtOnce
                        ? publish(
                                matches.match(publish.topic()),
                                publish,
                                publisher,
                                Source.DELAYED,
                                null)
                        : admitUnrouted(sequence.next(publish, publisher, loop.now()));
        if (result instanceof Accepted accepted) {
            delayed.append(publish, publisher, accepted.commit(), alsoAtOnce);
        }
        return result;
    }

    private PublishResult admitUnrouted(Message message) {
        Refused refused = admission.check(NO_ROUTES, message, true);
        if (refused != null) {
            return refused;
        }
        return Accepted.of(
                true, List.of(), message.qos() == 0 ? null : persistence.begin(message, 0), null);
    }

    /**
     * Publishes a delayed message that is due, to those of its streams that lack it.
     *
     * @param streamsOnly it has failed only in a stream, and is not delivered or retained again. If
     *     no stream captures it now, its groups are plain, and it is published as usual.
     */
    PublishResult release(
            Publish publish, Publisher publisher, boolean streamsOnly, StoredCopies copies) {
        Routes.Match match = matches.match(publish.topic());
        Stream[] all = streams.matchAll(publish.topic());
        if (!streamsOnly || all.length == 0) {
            return publish(
                    liveRoutes(match, all), all, copies, publish, publisher, Source.BROKER, null);
        }
        Message message = sequence.next(publish, publisher, loop.now());
        Refused refused = admit(NO_ROUTES, message, all, true);
        if (refused != null) {
            return refused;
        }
        PendingCommit commit = persistence.begin(message, 0);
        append(message, NO_ROUTES, all, copies, commit, null);
        return Accepted.of(true, List.of(), commit, null);
    }

    /** Publishes a dead letter, which must not return to the group that gave it up. */
    public PublishResult publishExcept(String group, Publish publish, Publisher publisher) {
        return publish(
                matches.match(publish.topic()).without(group),
                publish,
                publisher,
                Source.BROKER,
                null);
    }

    /**
     * The same for a redriven dead letter, which only this group gets; null if it has no worker.
     */
    public @Nullable PublishResult publishTo(
            SubscriptionFilter filter, Publish publish, Publisher publisher) {
        for (Group group : matches.all(publish.topic()).groups()) {
            if (group.toString().equals(filter.toString())) {
                // Whatever the overflow policy, a redrive must not push other messages out.
                return group.hasRoomFor(new Message(publish, publisher, 0, 0))
                        ? publish(
                                new Routes.Match(0, 0, new Group[] {group}),
                                NO_STREAMS,
                                null,
                                publish,
                                publisher,
                                Source.BROKER,
                                null)
                        : Refused.BACKLOG_FULL;
            }
        }
        return null;
    }

    private PublishResult publish(
            Routes.Match match,
            Publish publish,
            Publisher publisher,
            Source source,
            @Nullable SessionCommits session) {
        Stream[] captures = streams.matchAll(publish.topic());
        return publish(
                liveRoutes(match, captures), captures, null, publish, publisher, source, session);
    }

    private static Routes.Match liveRoutes(Routes.Match match, Stream[] captures) {
        Routes.Match live = match;
        for (Stream stream : captures) {
            live = stream.liveRoutes(live);
        }
        return live;
    }

    private PublishResult publish(
            Routes.Match match,
            Stream[] captures,
            @Nullable AppendWatcher watcher,
            Publish publish,
            Publisher publisher,
            Source source,
            @Nullable SessionCommits session) {
        boolean captured = captures.length > 0;
        Message message = sequence.next(publish, publisher, loop.now());
        long storedCopies = fanOut.storedCopies(match, message);
        boolean mustStore =
                session != null || source == Source.DELAYED || captured || storedCopies != 0;

        // Admit: a refused message has no effect.
        Refused refused =
                fanOut.isFull(storedCopies)
                        ? Refused.PEER_QUEUE_FULL
                        : admit(match, message, captures, mustStore);
        if (refused == null
                && source != Source.UNACKNOWLEDGED
                && persistence.cannotRetain(message)) {
            refused = Refused.RETAINED_FULL;
        }
        if (loop.meter().tracer().watches(message, null)) {
            PublishTrace.published(
                    loop.meter().tracer(),
                    message,
                    matches.all(publish.topic()),
                    captured,
                    refused);
        }
        if (refused != null) {
            return refused;
        }

        // Persist: every write that the acknowledgement waits for begins here.
        long posted = fanOut.postedShards(match);
        PendingCommit commit = persistence.begin(match, message, posted, mustStore);
        PublishAttempt attempt =
                session != null && captured && commit != null
                        ? commit.number(session.numbers(loop), publish)
                        : null;
        append(message, match, captures, watcher, commit, attempt);

        // Deliver: one copy per shard and node with non-shared subscribers, and one per group.
        if (match.isEmpty() && !captured) {
            if (!publisher.equals(Publisher.BROKER)) {
                loop.meter().count(Counter.NOT_MATCHED);
            }
            return Accepted.of(false, List.of(), commit, null);
        }
        fanOut.toShards(match, message, posted);
        fanOut.toPeers(match, message, source == Source.CLIENT);
        List<Backpressure> brakes = fanOut.toGroups(match, message, commit != null);
        PendingRemoteAck remoteAcks = fanOut.finish();

        // Acknowledge: the publisher's AckQueue waits for these three conditions.
        return Accepted.of(true, brakes, commit, remoteAcks);
    }

    private @Nullable Refused admit(
            Routes.Match match, Message message, Stream[] captures, boolean mustStore) {
        return isRefusedByAny(captures, message)
                ? Refused.STREAM_UNAVAILABLE
                : admission.check(match, message, mustStore);
    }

    private static boolean isRefusedByAny(Stream[] captures, Message message) {
        for (Stream stream : captures) {
            if (stream.refuses(message)) {
                return true;
            }
        }
        return false;
    }

    /** The commit waits for every stream. */
    private void append(
            Message message,
            Routes.Match live,
            Stream[] captures,
            @Nullable AppendWatcher watcher,
            @Nullable PendingCommit commit,
            @Nullable PublishAttempt attempt) {
        for (Stream stream : captures) {
            if (watcher == null || watcher.isMissingIn(stream)) {
                AppendListener then =
                        commit == null ? null : commit.awaitAppend(Refused.STREAM_FULL);
                stream.append(
                        message,
                        live,
                        attempt,
                        loop.index(),
                        watcher == null ? then : watcher.watch(stream, message, live, then));
            }
        }
    }

    /** Publishes a message that needs no acknowledgement, such as a will. */
    public PublishResult publishUnacknowledged(Publish publish, Publisher publisher) {
        return submitted(publish(publish, publisher, null, Source.UNACKNOWLEDGED));
    }

    /**
     * Gives a refused will to the non-shared subscribers and retains it, at QoS 0 if nothing can be
     * stored. Nobody repeats a will, so they would otherwise take its client for online for good.
     */
    public PublishResult salvageWill(Publish will, Publisher publisher) {
        Routes.Match all = matches.match(will.topic());
        Routes.Match plain = new Routes.Match(all.shards(), all.peers(), NO_ROUTES.groups());
        PublishResult result =
                publish(plain, NO_STREAMS, null, will, publisher, Source.UNACKNOWLEDGED, null);
        if (result instanceof Refused) {
            Publish unstored =
                    new Publish(
                            will.topic(),
                            will.payload(),
                            0,
                            will.retain(),
                            false,
                            0,
                            will.messageExpiry(),
                            will.properties());
            result =
                    publish(
                            plain,
                            NO_STREAMS,
                            null,
                            unstored,
                            publisher,
                            Source.UNACKNOWLEDGED,
                            null);
        }
        return submitted(result);
    }

    /** Whether {@link #salvageWill} leaves anybody without the will. */
    public boolean hasGroupOrStream(TopicName topic) {
        return matches.match(topic).groups().length > 0 || streams.matchAll(topic).length > 0;
    }

    /** Gives a salvaged will to its groups and streams; false, and uncounted, if they lack room. */
    public boolean offerToGroups(Publish will, Publisher publisher) {
        Stream[] captures = streams.matchAll(will.topic());
        Routes.Match all = liveRoutes(matches.match(will.topic()), captures);
        Routes.Match groups = new Routes.Match(0, 0, all.groups());
        Message probe = new Message(will, publisher, 0, 0);
        if (isRefusedByAny(captures, probe)
                || admission.decide(groups, probe, captures.length > 0, false) != null) {
            return false;
        }
        PublishResult result =
                publish(groups, captures, null, will, publisher, Source.UNACKNOWLEDGED, null);
        return submitted(result) instanceof Accepted;
    }

    private static PublishResult submitted(PublishResult result) {
        if (result instanceof Accepted accepted && accepted.commit() != null) {
            accepted.commit().submit();
        }
        return result;
    }

    /** Delivers another node's message to non-shared subscribers; that node serves the groups. */
    public void publishForwarded(Message message, LocalShard.NonSharedCallback callback) {
        Routes.Match match = matches.match(message.topic());
        boolean persistent = persistence.mayHavePersistentSubscriber(match, message);
        // Its publisher may have been acknowledged, so without a quorum it waits for the commit.
        boolean unstorable = !loop.storage().canStore() && !loop.storage().isUnavailable();
        if (persistent && (unstorable || admission.defersForwarded(match, message.topic()))) {
            callback.failed();
            return;
        }
        long posted = fanOut.postedShards(match);
        PendingCommit commit = persistent ? persistence.begin(message, posted) : null;
        fanOut.toShards(match, message, posted);
        if (commit == null) {
            callback.committed();
            return;
        }
        commit.orderAfter(unwrittenForwards);
        commit.onSettled(() -> {
            if (commit.hasFailed()) {
                callback.failed();
            } else {
                callback.committed();
            }
        });
        commit.submit();
    }

    /** Whether a CONNECT must be refused for this will. A delayed one waits for room instead. */
    public boolean cannotRetainWill(Publish will, Publisher publisher) {
        return !DelayedTopic.isDelayed(will.topic())
                && persistence.cannotRetainWill(new Message(will, publisher, 0, 0));
    }

    /** Whether a publish to the topic would be refused for lack of memory. */
    public boolean isExhausted(TopicName topic, int qos) {
        return qos > 0 && admission.isExhausted(matches.match(topic), topic);
    }

    /** Why the message would be refused now; null if it would be admitted. Counts nothing. */
    public @Nullable Refused wouldRefuse(Message message) {
        if (DelayedTopic.isDelayed(message.topic()) && !isMatched(message.topic())) {
            Refused obstacle = delayed.obstacle(message.topic());
            if (obstacle != null) {
                return obstacle;
            }
            return delayed.seemsFull()
                    ? Refused.DELAY_FULL
                    : admission.decide(NO_ROUTES, message, true, false);
        }
        if (persistence.cannotRetain(message)) {
            return Refused.RETAINED_FULL;
        }
        return admission.decide(
                matches.match(message.topic()),
                message,
                streams.matchAll(message.topic()).length > 0,
                false);
    }

    /** Whether the message would be admitted now, and its publisher not slowed. */
    boolean wouldFlow(Message message) {
        return !isRefusedByAny(streams.matchAll(message.topic()), message)
                && wouldRefuse(message) == null
                && !admission.slows(matches.match(message.topic()), message);
    }

    /** Whether a subscription or a stream would get a message. */
    public boolean isMatched(TopicName topic) {
        return !matches.match(topic).isEmpty() || streams.matchAll(topic).length > 0;
    }
}
