package io.rotamq.bridge;

import io.rotamq.bridge.BridgeStatus.State;
import io.rotamq.bridge.local.BridgeState;
import io.rotamq.bridge.local.LocalNode;
import io.rotamq.bridge.local.LocalSession;
import io.rotamq.config.bridge.BridgeDefinition;
import io.rotamq.config.bridge.RemoteAddress;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.ReasonCode;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One configured bridge on this node: takes its session while the node is to run it, and follows
 * changes of its definition. On the bridges' thread.
 */
final class Bridge {

    private static final long ATTACH_RETRY_MILLIS = 500;
    private static final String CUT_OFF =
            "this node cannot reach a majority of the cluster, and leaves the bridge to the others";

    private final BridgeContext context;
    private final BridgeLog log;

    /** Null on a standalone node. */
    private final @Nullable BridgeLease lease;

    private final CompletableFuture<Void> started;
    private BridgeDefinition definition;
    private @Nullable LocalSession session;
    private @Nullable Forwarder forwarder;

    /** Outlives a session that an operator deletes, so that the remote session is kept. */
    private BridgeState known = BridgeState.NEW;

    private @Nullable String attachFailure;
    private @Nullable String reported;
    private long attachAt;
    private boolean queueing;
    private boolean removing;
    private boolean stopped;

    Bridge(BridgeContext context, BridgeDefinition definition) {
        Cluster cluster = context.local().node().cluster();
        this.context = context;
        this.definition = definition;
        this.log = new BridgeLog(definition.name(), context.local().node().shard(0).meter());
        this.lease = cluster == null ? null : new BridgeLease(context, cluster, definition.name());
        this.started = lease == null ? new CompletableFuture<>() : lease.running;
    }

    /** Null unless this node runs the bridge now. */
    @Nullable Forwarder forwarder() {
        return forwarder;
    }

    /** Completes once a session, on any node, queues what the bridge is to send. */
    CompletableFuture<?> configure(BridgeDefinition next) {
        definition = next;
        removing = false;
        attachAt = 0;
        if (forwarder == null || session == null) {
            return started;
        }
        CompletableFuture<Void> drained = session.suits(next) ? null : forwarder.stop();
        CompletableFuture<?> applied = forwarder.configure(next, false);
        if (drained != null) {
            reattach(forwarder, CompletableFuture.allOf(drained, applied));
        }
        return applied;
    }

    private void reattach(Forwarder running, CompletableFuture<Void> after) {
        var _ =
                after.thenRunAsync(
                        () -> {
                            if (running.equals(forwarder)) {
                                var _ = detach();
                            }
                        },
                        context);
    }

    /** Ends its subscriptions on both sides, and sends what it has queued. */
    void remove() {
        if (!removing) {
            BridgeDefinition last = definition;
            var _ =
                    configure(
                            new BridgeDefinition(
                                    last.name(),
                                    last.addresses(),
                                    List.of(),
                                    last.client(),
                                    last.tls(),
                                    last.flow(),
                                    last.localUsername(),
                                    last.notification()));
            removing = true;
        }
    }

    /** Whether this node has nothing more to do for it, if it is no longer configured. */
    boolean isFinished() {
        return forwarder == null || (removing && forwarder.isFinished());
    }

    boolean isStopped() {
        return stopped;
    }

    /** Ends the remote connection for good. The session still notes what changes here. */
    CompletableFuture<Void> drain() {
        stopped = true;
        return forwarder == null ? CompletableFuture.completedFuture(null) : forwarder.stop();
    }

    /** Completes once its session is offline. */
    CompletableFuture<Void> stop() {
        boolean forget = removing && forwarder != null && forwarder.isFinished();
        return drain().thenCompose(_ -> detach())
                .thenRun(() -> {
                    if (lease != null) {
                        lease.release(forget);
                    }
                });
    }

    void tick() {
        if (lease != null && !stopped) {
            lease.tick(queueing && forwarder != null ? forwarder.state() : null);
        }
        if (lease != null && !lease.isHeld()) {
            if (session != null && lease.isCutOff()) {
                log.error(CUT_OFF);
            }
            var _ = detach();
        } else if (session == null && !stopped && context.now() >= attachAt) {
            session = new Attachment().local;
            session.open();
        } else if (forwarder != null) {
            forwarder.tick();
            report(forwarder);
        }
    }

    /** The link logs its own failures. */
    private void report(@Nullable Forwarder running) {
        String problem =
                running == null || running.link.connection() == null ? null : running.problem();
        if (problem != null && !problem.equals(reported)) {
            log.error(problem);
        }
        reported = problem;
    }

    private CompletableFuture<Void> detach() {
        LocalSession open = session;
        Forwarder running = forwarder;
        session = null;
        forwarder = null;
        queueing = false;
        if (running != null) {
            known = running.state();
            running.close();
        }
        return open == null ? CompletableFuture.completedFuture(null) : open.close();
    }

    BridgeStatus status(String node, LocalNode.Queue queue) {
        State state = state();
        BridgeStatus.Connection connection = forwarder == null ? null : forwarder.link.connection();
        return new BridgeStatus(
                definition.name(),
                state,
                node,
                problem(state),
                connection == null || definition.inbound().isEmpty()
                        ? List.of()
                        : connection.notices(definition.client()),
                forwarder == null ? null : forwarder.blocking(),
                log.lastError(),
                connection,
                BridgeStatus.Queue.of(queue),
                log.counts(),
                definition.addresses().stream().map(RemoteAddress::toString).toList(),
                BridgeStatus.Topic.of(definition));
    }

    private @Nullable String problem(State state) {
        if (forwarder != null) {
            return forwarder.problem();
        }
        if (state == State.STARTING) {
            return attachFailure;
        }
        return lease != null && lease.isCutOff()
                ? CUT_OFF
                : "no node that answers runs the bridge; check etcd and the other nodes";
    }

    private State state() {
        if (forwarder == null) {
            return lease == null || lease.isHeld() ? State.STARTING : State.STANDBY;
        }
        if (forwarder.state().paused()) {
            return State.PAUSED;
        }
        if (removing) {
            return State.REMOVING;
        }
        return forwarder.link.connection() == null ? State.CONNECTING : State.CONNECTED;
    }

    /** A new session takes the identity that the bridge has had, if it has had one. */
    private BridgeState completed(BridgeState stored) {
        if (stored.id() != 0) {
            return stored;
        }
        if (known.id() != 0) {
            return known;
        }
        return lease != null && lease.identity().id() != 0
                ? lease.identity()
                : stored.withIdentity(new SecureRandom().nextLong() | 1, false);
    }

    /** Receives the events of one session, which may come after the next has begun. */
    private final class Attachment implements LocalSession.Owner {
        private final LocalSession local =
                new LocalSession(context.local(), definition, context, context.loop(), this);
        private @Nullable Forwarder running;

        @Override
        public void attached(BridgeState stored) {
            Forwarder created = new Forwarder(context, log, local, definition, completed(stored));
            running = created;
            forwarder = created;
            attachFailure = null;
            var _ =
                    created.start()
                            .thenRunAsync(
                                    () -> {
                                        queueing = created.equals(forwarder);
                                        started.complete(null);
                                    },
                                    context);
            if (!local.suits(definition)) {
                reattach(created, created.stop());
            }
        }

        @Override
        public void received(Publish message, Runnable acknowledge) {
            Objects.requireNonNull(running).fromLocal(message, acknowledge);
        }

        @Override
        public void answered(int packetId, int reasonCode, @Nullable String reason) {
            Objects.requireNonNull(running).inbound.relay.answered(packetId, reasonCode, reason);
            running.limitReading();
        }

        @Override
        public void writable() {
            if (running != null) {
                running.writable();
            }
        }

        @Override
        public void detached(ReasonCode code, String cause) {
            attachFailure = "its session on this broker is not available: " + cause;
            log.error(attachFailure);
            boolean abandoned = removing && code == ReasonCode.ADMINISTRATIVE_ACTION;
            attachAt = abandoned ? Long.MAX_VALUE : context.now() + ATTACH_RETRY_MILLIS;
            var _ = detach();
            if (lease != null && code == ReasonCode.SESSION_TAKEN_OVER) {
                lease.doubt();
            }
        }
    }
}
