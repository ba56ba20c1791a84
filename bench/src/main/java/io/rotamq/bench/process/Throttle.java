package io.rotamq.bench.process;

import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.Wait;
import io.rotamq.testkit.process.Workspace;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a node and its etcd at most a twentieth of a core, as a container's CPU limit does: they
 * run for 5 ms in every 100 ms, and miss their turn while they are over that share. It uses SIGSTOP
 * and SIGCONT, because a control group would need privileges.
 */
public final class Throttle {
    private static final int SHARE = 20;
    private static final Duration PERIOD = Duration.ofMillis(100);
    private static final Duration TURN = PERIOD.dividedBy(SHARE);

    /** How often to look for an etcd that the node has started again. */
    private static final int PERIODS_PER_SEARCH = 10;

    private final Child target;

    /** Sends the signals, since starting a process for each would take longer than a turn. */
    private final Child shell;

    private final Map<ProcessHandle, Duration> cpuTimes = new HashMap<>();
    private final CompletableFuture<Double> share;
    private volatile boolean released;

    /** Begins at once. */
    public Throttle(Workspace workspace, Node node) throws IOException {
        target = node.process();
        shell = workspace.spawn("throttle", List.of("sh"));
        share = CompletableFuture.supplyAsync(this::run, Thread.ofPlatform().daemon()::start);
    }

    /** Lets them run freely again, and returns the cores that they used meanwhile. */
    public double release() {
        released = true;
        return share.join();
    }

    private double run() {
        long start = System.nanoTime();
        long used = 0;
        try {
            for (int period = 0; !released; period++) {
                if (period % PERIODS_PER_SEARCH == 0) {
                    Stream.concat(Stream.of(target.handle()), target.handle().descendants())
                            .forEach(each -> cpuTimes.computeIfAbsent(each, Throttle::cpuTime));
                }
                used += takeCpuNanos();
                if (used * SHARE <= System.nanoTime() - start) {
                    signal("CONT");
                }
                Wait.pause(TURN);
                signal("STOP");
                Wait.pause(PERIOD.minus(TURN));
            }
            double cores = used / (double) (System.nanoTime() - start);
            signal("CONT");
            shell.closeInput();
            shell.awaitStatus(Wait.LIMIT);
            return cores;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** What they have used since the last call. */
    private long takeCpuNanos() {
        cpuTimes.keySet().removeIf(each -> !each.isAlive());
        long nanos = 0;
        for (Map.Entry<ProcessHandle, Duration> each : cpuTimes.entrySet()) {
            Duration now = cpuTime(each.getKey());
            nanos += Math.max(0, now.minus(each.setValue(now)).toNanos());
        }
        return nanos;
    }

    private static Duration cpuTime(ProcessHandle process) {
        return process.info().totalCpuDuration().orElse(Duration.ZERO);
    }

    private void signal(String name) throws IOException {
        shell.writeLine(
                cpuTimes.keySet().stream()
                        .map(each -> " " + each.pid())
                        .collect(Collectors.joining("", "kill -" + name, "")));
    }
}
