package io.rotamq.bench.fault;

import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Throttle;
import io.rotamq.testkit.process.SlowDisk;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Slows the disks or the processor of a testbed's nodes. */
final class Slowdowns {
    /** A node calls its disk slow until a calm minute has passed. */
    private static final Duration CALM_TIME = Duration.ofSeconds(75);

    private static final Pattern SLOW_DISK = Pattern.compile("the disk of .* (is|was) slow");

    private final Workspace workspace;
    private final List<SlowDisk> disks = new ArrayList<>();
    private @Nullable Throttle throttle;
    private boolean active;
    private long calmAt = System.nanoTime();

    /**
     * Every sync of a disk that can be slowed costs a little more, so only runs that need it pay.
     */
    Slowdowns(Workspace workspace, List<Fault> faults) {
        this.workspace = workspace;
        if (faults.stream().anyMatch(Fault::delaysSyncs)) {
            for (String name : Testbed.names()) {
                disks.add(new SlowDisk(workspace.directory().resolve(name + "-syncs")));
            }
        }
    }

    /** Goes before the command of a node. */
    List<String> wrapper(int node) {
        return disks.isEmpty() ? List.of() : disks.get(node).wrapper();
    }

    void delay(int node, Duration delay) {
        active = true;
        disks.get(node).delay(delay);
    }

    void delayAll(Duration delay) {
        active = true;
        disks.forEach(disk -> disk.delay(delay));
    }

    void freeze(int node) {
        active = true;
        disks.get(node).freeze();
    }

    void starve(Node node) throws IOException {
        active = true;
        throttle = new Throttle(workspace, node);
    }

    void heal() {
        if (active) {
            disks.forEach(SlowDisk::heal);
            if (throttle != null) {
                throttle.release();
            }
            throttle = null;
            active = false;
            calmAt = System.nanoTime() + CALM_TIME.toNanos();
        }
    }

    /** Whether a degraded node has no problem but a disk that was slow a short while ago. */
    boolean explains(String health) {
        return System.nanoTime() - calmAt < 0
                && Stream.of(health.split("; ", -1)).allMatch(SLOW_DISK.asPredicate());
    }
}
