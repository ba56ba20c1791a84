package io.rotamq.bridge;

import io.rotamq.bridge.local.BridgeState;
import io.rotamq.core.cluster.Cluster;
import io.rotamq.core.cluster.membership.Peer;
import io.rotamq.core.cluster.registry.Registry;
import io.rotamq.core.cluster.registry.RegistryKey;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the node that runs a bridge: the one that holds a leased key. The key only prevents
 * contention; it is the ownership of the session that keeps two nodes from sending one queue. So a
 * holder goes on while the registry is away, but only with a majority of the nodes: a successor
 * could not tell it to stop, and they would take the remote session from each other. On the
 * bridges' thread.
 *
 * <p>A second key keeps the bridge's identity, for a holder that finds no session: with one
 * replica, that is lost if its node is removed.
 */
final class BridgeLease {

    private static final long POLL_MILLIS = 500;

    /** A node that is cut off for less keeps the bridge. */
    private static final long GRACE_MILLIS = 1_500;

    /** Shorter than the link's own limit, by which the lease may have passed to a successor. */
    private static final long SILENCE_MILLIS = 1_000;

    private static final String READY = " ready";

    private final BridgeContext context;
    private final Cluster cluster;
    private final Registry registry;
    private final String key;
    private final String identityKey;
    private final String self;

    /** Completes when some node's session queues the bridge's messages. */
    final CompletableFuture<Void> running = new CompletableFuture<>();

    private BridgeState identity = BridgeState.NEW;
    private @Nullable String storedIdentity;

    private boolean held;
    private boolean busy;
    private boolean released;
    private long pollAt;

    /** When the registry last answered a read. */
    private long answeredAt;

    /** Since when it has lacked a majority; {@code Long.MAX_VALUE} while it has one. */
    private long minoritySince = Long.MAX_VALUE;

    private boolean cutOff;

    BridgeLease(BridgeContext context, Cluster cluster, String bridge) {
        this.context = context;
        this.cluster = cluster;
        this.registry = cluster.ports().registry();
        this.key = RegistryKey.BRIDGE_PREFIX + bridge;
        this.identityKey = key + RegistryKey.SEPARATOR + "identity";
        this.self = cluster.ports().incarnation() + " " + cluster.ports().node();
    }

    boolean isHeld() {
        return held && !cutOff;
    }

    boolean isCutOff() {
        return cutOff;
    }

    /** Without replication, the registry's word is enough: while it answers, nobody takes over. */
    private void checkMajority(long now) {
        List<Peer> others = cluster.membership().liveOrLost();
        long reachable = 1 + others.stream().filter(this::isHeard).count();
        minoritySince =
                2 * reachable > 1 + others.size() ? Long.MAX_VALUE : Math.min(minoritySince, now);
        cutOff =
                minoritySince < now - GRACE_MILLIS
                        && (cluster.settings().replicated() || answeredAt < now - GRACE_MILLIS);
        held &= !cutOff;
    }

    private boolean isHeard(Peer peer) {
        return peer.isReachable() && cluster.ports().link().silence(peer.name()) <= SILENCE_MILLIS;
    }

    /** The identifier and the pause as the last holder has left them. */
    BridgeState identity() {
        return identity;
    }

    /**
     * Another node has taken the session, so the key is read again before this one takes it back.
     */
    void doubt() {
        held = false;
    }

    /**
     * @param state null until this node's session queues the bridge's messages
     */
    void tick(@Nullable BridgeState state) {
        checkMajority(context.now());
        if (busy || released || context.now() < pollAt) {
            return;
        }
        busy = true;
        String text =
                state == null
                        ? null
                        : HexFormat.of().toHexDigits(state.id())
                                + (state.paused() ? " paused" : "");
        if (held && text != null && !text.equals(storedIdentity)) {
            write(
                    Registry.Write.put(identityKey, text, false),
                    () -> {
                        storedIdentity = text;
                        busy = false;
                    });
        } else {
            read(key, entry -> found(entry, self + (state == null ? "" : READY)));
        }
    }

    private void found(Registry.@Nullable Entry entry, String value) {
        answeredAt = context.now();
        if (cutOff) {
            idle();
            return;
        }
        if (entry == null) {
            storedIdentity = null; // the registry may have lost everything
        }
        if (entry != null && !isOfThisNode(entry.value())) {
            held = false;
            if (entry.value().endsWith(READY)
                    && cluster.membership().hasApplied(entry.revision())) {
                running.complete(null);
            }
            idle();
        } else if (entry != null && entry.value().equals(value)) {
            hold();
        } else if (cluster.isViewComplete() || held) {
            write(
                    new Registry.Write(
                            key, value, entry == null ? Registry.ABSENT : entry.revision(), true),
                    this::hold);
        } else {
            idle();
        }
    }

    /** Also of an earlier process of it, whose lease need not be waited for. */
    private boolean isOfThisNode(String value) {
        String name = value.substring(value.indexOf(' ') + 1);
        return name.equals(cluster.ports().node()) || name.equals(cluster.ports().node() + READY);
    }

    private void hold() {
        if (released) {
            release(false);
            return;
        }
        if (held) {
            idle();
            return;
        }
        read(
                identityKey,
                entry -> {
                    storedIdentity = entry == null ? null : entry.value();
                    if (storedIdentity != null && storedIdentity.matches("[0-9a-f]{16}( .*)?")) {
                        identity =
                                BridgeState.NEW.withIdentity(
                                        HexFormat.fromHexDigitsToLong(storedIdentity, 0, 16),
                                        storedIdentity.endsWith(" paused"));
                    }
                    held = !released;
                    busy = false;
                });
    }

    private void idle() {
        busy = false;
        pollAt = context.now() + POLL_MILLIS;
    }

    /**
     * @param forget whether the bridge is removed for good
     */
    void release(boolean forget) {
        released = true;
        if (held && forget) {
            write(Registry.Write.remove(identityKey), () -> {});
        }
        if (held || busy) {
            read(
                    key,
                    entry -> {
                        if (entry != null && isOfThisNode(entry.value())) {
                            write(new Registry.Write(key, null, entry.revision(), false), () -> {});
                        }
                    });
        }
        held = false;
    }

    private void read(String name, Consumer<Registry.@Nullable Entry> then) {
        registry.read(
                name,
                new Registry.Reading() {
                    @Override
                    public void found(Registry.@Nullable Entry entry) {
                        context.execute(() -> then.accept(entry));
                    }

                    @Override
                    public void failed(String reason) {
                        context.execute(BridgeLease.this::idle);
                    }
                });
    }

    private void write(Registry.Write write, Runnable then) {
        registry.write(
                write,
                new Registry.Answer() {
                    @Override
                    public void written(long at) {
                        context.execute(then);
                    }

                    @Override
                    public void conflicted(Registry.@Nullable Entry present) {
                        failed("another node was faster");
                    }

                    @Override
                    public void failed(String reason) {
                        context.execute(BridgeLease.this::idle);
                    }
                });
    }
}
