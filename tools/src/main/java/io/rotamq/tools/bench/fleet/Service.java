package io.rotamq.tools.bench.fleet;

import org.jspecify.annotations.Nullable;

/** A client that is not a device. It starts at the first node, and tries the others in turn. */
abstract class Service extends Client {
    private static final long QUICK_NANOS = 2_000_000_000L;

    private final boolean clean;
    private int nextNode;
    private int quickFailures;
    private @Nullable String lastFailure;

    Service(Fleet fleet, String suffix, boolean clean) {
        super(fleet, suffix);
        this.clean = clean;
    }

    /** Why the last connection or attempt ended; null if none has. */
    final @Nullable String lastFailure() {
        return lastFailure;
    }

    /** A slow failure does not count: the node may be busy with another run's devices. */
    final boolean hasFailedAtAllNodes() {
        return quickFailures >= fleet.settings.nodes().size();
    }

    /** Connects anew, and tries the given node first. */
    final void restartAt(int node) {
        stop();
        nextNode = node;
        start(0);
    }

    /** The connection ended after it had been ready. */
    void onDropped() {}

    @Override
    final int nextNode() {
        return nextNode;
    }

    @Override
    final void writeConnect(PacketWriter.Login login, int keepAliveSeconds) {
        fleet.packets.connect(login, clean || fleet.leaving, keepAliveSeconds, null);
    }

    @Override
    final void onLost(Loss loss, String cause) {
        nextNode = (nextNode + 1) % fleet.settings.nodes().size();
        if (fleet.loop.now() - attemptStarted() < QUICK_NANOS) {
            quickFailures++;
        }
        lastFailure = cause;
        if (loss == Loss.DROP) {
            onDropped();
        }
    }
}
