package io.rotamq.core.connection;

import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.plaingroup.Backpressure;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Counter;
import io.rotamq.core.port.DropReason;
import io.rotamq.core.port.Operation;
import io.rotamq.core.port.loop.EventLoop;
import io.rotamq.core.publish.AckQueue;
import io.rotamq.core.publish.ControlCharacterPolicy;
import io.rotamq.core.publish.PendingCommit;
import io.rotamq.core.publish.PublishPipeline;
import io.rotamq.core.publish.PublishResult;
import io.rotamq.core.publish.PublishResult.Accepted;
import io.rotamq.core.publish.PublishResult.Refused;
import io.rotamq.core.publish.SessionCommits;
import io.rotamq.core.publish.ThrottledPublishers;
import io.rotamq.core.publish.TopicPermissions;
import io.rotamq.core.session.SourceDeliveries;
import io.rotamq.core.stream.delay.DelayedTopic;
import io.rotamq.core.worker.ConnectionJobs;
import io.rotamq.mqtt.Details;
import io.rotamq.mqtt.Packet;
import io.rotamq.mqtt.Puback;
import io.rotamq.mqtt.Pubcomp;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.Pubrec;
import io.rotamq.mqtt.Pubrel;
import io.rotamq.mqtt.ReasonCode;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The inbound QoS flows of one connection: quota, authorization and acknowledgements. Owned by its
 * shard.
 */
final class PublishHandler implements ThrottledPublishers.Throttled {
    private static final int LAST_IDENTIFIER = 65_535;

    private final ClientConnection client;
    private final ConnectionState peer;
    private final EventLoop loop;
    private final PublishPipeline pipeline;
    private final ThrottledPublishers throttled;

    private final AckQueue acks = new AckQueue(this::send);
    private final Runnable onSettled = this::settled;

    /** Back-pressure from QoS 0 publishes, which have no acknowledgement to withhold. */
    private @Nullable Set<Backpressure> qos0Backpressure;

    /** Identifiers of the QoS 2 exchanges begun or repeated on this connection. */
    private @Nullable BitSet exchanges;

    /** QoS 1 and 2 publishes that count against the Receive Maximum. */
    private int unfinished;

    private boolean closed;

    /**
     * Why a publish of this broker's own bridge was refused for now. Those behind it would overtake
     * it, so they are refused too, until the bridge repeats it with DUP.
     */
    private @Nullable String unrepeatedRefusal;

    /** Ends the connection of a refused MQTT 3 client, once its earlier publishes are answered. */
    private @Nullable Runnable pendingClose;

    PublishHandler(
            ClientConnection client,
            ConnectionState peer,
            EventLoop loop,
            PublishPipeline pipeline,
            ThrottledPublishers throttled) {
        this.client = client;
        this.peer = peer;
        this.loop = loop;
        this.pipeline = pipeline;
        this.throttled = throttled;
    }

    /** True if the publish settled a job. */
    boolean receive(Publish publish) {
        if (!isSupported(publish) || (pendingClose != null && publish.qos() > 0)) {
            return false;
        }
        if (publish.qos() > 0 && !takeQuota(publish)) {
            client.violation(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "more unfinished publishes than the Receive Maximum of "
                            + receiveMaximum()
                            + " (mqtt.receive-maximum-overrun: slow would accept them)");
            return false;
        }
        if (publish.qos() == 2 && peer.session().state().awaitsPubrel(publish.packetId())) {
            repeated(publish);
            return false;
        }
        if (unrepeatedRefusal != null && publish.qos() > 0) {
            if (!publish.dup()) {
                refuse(publish, ReasonCode.QUOTA_EXCEEDED, unrepeatedRefusal);
                return false;
            }
            unrepeatedRefusal = null;
        }
        if (ConnectionJobs.isSettleTopic(publish.topic())) {
            return settle(publish);
        }
        route(publish);
        return false;
    }

    private void route(Publish publish) {
        loop.meter().count(Counter.PUBLISHES_RECEIVED);
        loop.meter().add(Counter.BYTES_RECEIVED, publish.payload().length);
        SessionCommits session = storesPacketId(publish) ? peer.entry.commits() : null;
        if (DelayedTopic.isDelayed(publish.topic())) {
            delay(publish, session);
        } else if (admit(publish, peer.access.refusal(publish))) {
            answer(publish, pipeline.publishFromClient(publish, peer.publisher, session));
        }
    }

    /**
     * The delay needs the permission for its target, and a delivery at once that for the whole
     * topic.
     */
    private void delay(Publish publish, @Nullable SessionCommits session) {
        DelayedTopic delayed = TopicPermissions.delayable(publish.topic());
        ClientAccess.Refusal denial =
                delayed == null ? null : peer.access.refusal(delayed.retarget(publish));
        boolean atOnce = peer.access.reachesAtOnce(publish);
        boolean onlyAtOnce = atOnce && denial != null && !denial.outage();
        if (admit(publish, onlyAtOnce ? null : denial)) {
            answer(
                    publish,
                    onlyAtOnce
                            ? pipeline.publishFromClient(publish, peer.publisher, session)
                            : pipeline.delay(publish, peer.publisher, atOnce, session));
        }
    }

    private boolean storesPacketId(Publish publish) {
        return publish.qos() == 2 && peer.session().isDurable();
    }

    private void answer(Publish publish, PublishResult result) {
        switch (result) {
            case Accepted accepted -> accepted(publish, accepted);
            case Refused refused -> refused(publish, refused);
        }
    }

    /** PUBREL [MQTT-4.3.3-11]. */
    void release(Pubrel pubrel) {
        int id = pubrel.packetId();
        peer.entry.commits().release(id);
        boolean known = peer.session().state().releaseInbound(id);
        finishExchange(id);
        ReasonCode code = known ? ReasonCode.SUCCESS : ReasonCode.PACKET_IDENTIFIER_NOT_FOUND;
        client.confirm(new Pubcomp(id, code, Details.NONE), peer.session());
    }

    void closed() {
        closed = true;
        throttled.remove(this);
    }

    private boolean isSupported(Publish publish) {
        CoreSettings.Protocol protocol = loop.settings().protocol();
        if (publish.qos() > protocol.maximumQos()) {
            client.violation(
                    ReasonCode.QOS_NOT_SUPPORTED, "the highest QoS is " + protocol.maximumQos());
            return false;
        }
        if (publish.retain() && !protocol.retainAvailable()) {
            client.violation(
                    ReasonCode.RETAIN_NOT_SUPPORTED, "retained messages are not available");
            return false;
        }
        return true;
    }

    /** A settlement reaches no subscriber, so it needs no permission. */
    private boolean settle(Publish publish) {
        ConnectionJobs.Refusal refusal =
                SourceDeliveries.settle(peer.session(), publish, loop.clock());
        if (refusal == null) {
            accepted(publish, Accepted.COMPLETE);
        } else {
            loop.meter()
                    .refuse(
                            Operation.PUBLISH,
                            refusal.code(),
                            peer.identity,
                            refusal.reason() + ": " + publish.topic());
            refuse(publish, refusal.code(), refusal.reason());
        }
        return refusal == null;
    }

    /** Acknowledges a settlement that has taken effect ahead of earlier publishes. */
    void confirmSettlement(Publish publish) {
        if (publish.qos() > 0) {
            unfinished++;
        }
        accepted(publish, Accepted.COMPLETE);
    }

    /** Acts on a denial and checks the characters; false if the publish was rejected. */
    private boolean admit(Publish publish, ClientAccess.@Nullable Refusal denial) {
        if (denial != null && denial.outage()) {
            report(publish, DropReason.AUTHORIZATION_UNAVAILABLE, denial.code(), denial.reason());
            refuse(publish, denial.code(), denial.reason());
            return false;
        }
        if (denial != null) {
            report(publish, DropReason.NOT_AUTHORIZED, denial.code(), denial.reason());
            if (denial.reason().equals(TopicPermissions.RESERVED_TOPIC)) {
                refuse(publish, denial.code(), denial.reason());
            } else {
                reject(publish, denial.code(), denial.reason());
            }
            return false;
        }
        ReasonCode code =
                ControlCharacterPolicy.refusal(
                        loop.settings(), publish.topic(), publish.properties());
        if (code != null) {
            report(publish, DropReason.CONTROL_CHARACTERS, code, ControlCharacterPolicy.REASON);
            refuse(publish, code, ControlCharacterPolicy.REASON);
            return false;
        }
        if (publish.topic().hasControlCharacters()) {
            loop.meter().event(ControlCharacterPolicy.ALLOWED, peer.session(), publish.topic());
        }
        return true;
    }

    private void report(Publish publish, DropReason drop, ReasonCode code, String reason) {
        loop.meter()
                .refusePublish(
                        drop,
                        code,
                        peer.identity,
                        reason + ": " + publish.topic(),
                        publish.topic());
    }

    private boolean enforcesReceiveMaximum() {
        return peer.isV5() && !loop.settings().tolerance().slowOnOverrun();
    }

    private int receiveMaximum() {
        return loop.settings().protocol().receiveMaximum();
    }

    /** False if an MQTT 5 client exceeds the Receive Maximum [MQTT-3.3.4-9]. */
    private boolean takeQuota(Publish publish) {
        if (publish.qos() == 2 && exchanges != null && exchanges.get(publish.packetId())) {
            return true;
        }
        if (unfinished >= receiveMaximum() && enforcesReceiveMaximum()) {
            return false;
        }
        unfinished++;
        if (publish.qos() == 2) {
            if (exchanges == null) {
                exchanges = new BitSet(0);
            }
            exchanges.set(publish.packetId());
        }
        return true;
    }

    private void finishExchange(int packetId) {
        if (exchanges != null && exchanges.get(packetId)) {
            exchanges.clear(packetId);
            unfinished--;
        }
    }

    /** A repeated QoS 2 PUBLISH is acknowledged but not routed again [MQTT-4.3.3-10]. */
    private void repeated(Publish publish) {
        PendingCommit commit = peer.entry.commits().find(publish.packetId());
        if (commit != null) {
            // Its listener may belong to an earlier connection.
            commit.onSettled(onSettled);
        }
        acknowledge(publish, Accepted.of(true, List.of(), commit, null));
    }

    private void accepted(Publish publish, Accepted accepted) {
        if (publish.qos() == 0) {
            if (!accepted.backpressures().isEmpty() && peer.onlyPublishes()) {
                if (qos0Backpressure == null) {
                    qos0Backpressure = new HashSet<>(0);
                }
                qos0Backpressure.addAll(accepted.backpressures());
                throttled.add(this);
                client.pauseReading();
            }
            return;
        }
        if (publish.qos() == 2) {
            peer.session().state().acceptInbound(publish.packetId());
        }
        PendingCommit commit = accepted.commit();
        if (commit != null) {
            commit.orderAfter(peer.entry.commits());
            if (storesPacketId(publish)) {
                commit.storePacketId(publish.packetId());
            }
            commit.onSettled(onSettled);
            commit.submit();
        }
        if (accepted.remoteAcks() != null) {
            accepted.remoteAcks().whenSettled(onSettled);
        }
        acknowledge(publish, accepted);
    }

    private void refused(Publish publish, Refused refused) {
        report(publish, refused.dropReason(), refused.code(), refused.reason());
        refuse(publish, refused.code(), refused.reason());
    }

    /**
     * MQTT 3 can refuse only by closing the connection [MQTT-3.3.5-2]. The earlier publishes are
     * acknowledged first, or each attempt to send this one again would duplicate them.
     */
    private void refuse(Publish publish, ReasonCode code, String reason) {
        if (publish.qos() == 0 || peer.isV5()) {
            reject(publish, code, reason);
        } else if (acks.size() == 0) {
            client.disconnectUnanswered(code, reason);
        } else {
            pendingClose =
                    () -> {
                        if (!closed) {
                            client.disconnectUnanswered(code, reason);
                        }
                    };
        }
    }

    /** An MQTT 3 client gets a positive acknowledgement, and so only if an access rule denies. */
    private void reject(Publish publish, ReasonCode code, String reason) {
        if (publish.qos() == 0) {
            return;
        }
        if (peer.identity.grant().method() == LoginMethod.BRIDGE
                && (code == ReasonCode.QUOTA_EXCEEDED || code == ReasonCode.UNSPECIFIED_ERROR)) {
            unrepeatedRefusal = reason;
        }
        if (publish.dup() && storesPacketId(publish)) {
            pipeline.resendRejected(publish, peer.entry.commits());
        }
        if (peer.isV5()) {
            acks.acknowledge(reply(publish, code, Details.reason(reason)), Accepted.COMPLETE);
            return;
        }
        if (publish.qos() == 2) {
            peer.session().state().storeInbound(publish.packetId());
        }
        acknowledge(publish, Accepted.COMPLETE);
    }

    private static Packet reply(Publish publish, ReasonCode code, Details details) {
        int id = publish.packetId();
        return publish.qos() == 1 ? new Puback(id, code, details) : new Pubrec(id, code, details);
    }

    private void acknowledge(Publish publish, Accepted accepted) {
        ReasonCode code =
                accepted.matched() || !peer.isV5()
                        ? ReasonCode.SUCCESS
                        : ReasonCode.NO_MATCHING_SUBSCRIBERS;
        if (publish.qos() == 1
                && code == ReasonCode.SUCCESS
                && acks.isDue(accepted)
                && !accepted.hasFailed()) {
            unfinished--;
            client.sendPuback(publish.packetId());
            return;
        }
        if (!acks.acknowledge(reply(publish, code, Details.NONE), accepted)) {
            return;
        }
        if (!accepted.backpressures().isEmpty()
                || (accepted.commit() == null && accepted.remoteAcks() == null)) {
            loop.meter().count(Counter.ACKS_WITHHELD);
            throttled.add(this);
        }
        // MQTT 3 has no Receive Maximum, and an MQTT 5 client is only paused once it overruns it.
        int limit = peer.isV5() ? receiveMaximum() + 1 : receiveMaximum();
        if (acks.size() >= limit && !enforcesReceiveMaximum() && peer.onlyPublishes()) {
            client.pauseReading();
        } else if (acks.size() > LAST_IDENTIFIER) {
            client.violation(
                    ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
                    "more unacknowledged publishes than there are packet identifiers");
        }
    }

    @Override
    public boolean backpressureReleased(Backpressure backpressure) {
        if (qos0Backpressure != null) {
            qos0Backpressure.remove(backpressure);
            qos0Backpressure.removeIf(other -> !other.isOn());
        }
        return resume();
    }

    private void settled() {
        if (resume()) {
            throttled.remove(this);
        }
    }

    /** Sends the due acknowledgements; true if the client is no longer throttled. */
    private boolean resume() {
        boolean answered = acks.release();
        if (answered && pendingClose != null) {
            // Outside the mailbox, which a SUBSCRIBE of this client may be draining.
            loop.schedule(loop.now(), pendingClose);
        }
        boolean free = answered && (qos0Backpressure == null || qos0Backpressure.isEmpty());
        if (free) {
            client.resumeReading();
        }
        return free;
    }

    private void send(Packet packet, @Nullable Refused failure) {
        if (failure != null) {
            sendFailure(packet, failure);
            return;
        }
        if (packet instanceof Puback) {
            unfinished--;
        } else if (packet instanceof Pubrec pubrec && pubrec.reasonCode().isError()) {
            finishExchange(pubrec.packetId());
        }
        client.send(packet);
    }

    /**
     * The store failed before the commit, or the stream refused. An MQTT 3 client can only be
     * disconnected.
     */
    private void sendFailure(Packet packet, Refused failure) {
        String reason = failure.reason();
        ReasonCode code =
                failure == Refused.STORE_FAILED
                        ? ReasonCode.UNSPECIFIED_ERROR
                        : ReasonCode.QUOTA_EXCEEDED;
        loop.meter().refusePublish(failure.dropReason(), code, peer.identity, reason);
        if (!peer.isV5()) {
            client.disconnectUnanswered(code, reason);
        } else if (packet instanceof Pubrec(var id, var _, var _)) {
            peer.session().state().forgetInbound(id);
            if (!closed) {
                peer.entry.commits().failureSent(id);
            }
            send(new Pubrec(id, code, Details.reason(reason)), null);
        } else if (packet instanceof Puback(var id, var _, var _)) {
            send(new Puback(id, code, Details.reason(reason)), null);
        }
    }
}
