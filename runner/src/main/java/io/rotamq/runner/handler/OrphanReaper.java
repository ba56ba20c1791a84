package io.rotamq.runner.handler;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Starts commands and, as process 1 of a container, collects the exit status of the processes that
 * they leave behind, which would otherwise stay zombies. Any thread.
 *
 * <p>It must never collect a command's own status: the JDK would then report 0, which means done.
 */
final class OrphanReaper {
    private static final int WNOHANG = 1;
    private static final long PERIOD_MILLIS = 500;

    private final boolean active = ProcessHandle.current().pid() == 1;
    private final Map<Long, Process> commands = new ConcurrentHashMap<>();

    /** Read-locked from the start of a command until it is known as one. */
    private final ReadWriteLock starting = new ReentrantReadWriteLock();

    OrphanReaper() {
        if (active) {
            MethodHandle waitpid = waitpid();
            var _ =
                    Executors.newSingleThreadScheduledExecutor(
                                    Thread.ofPlatform().name("orphan-reaper").daemon().factory())
                            .scheduleWithFixedDelay(
                                    () -> reap(waitpid), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    Process start(ProcessBuilder builder) throws IOException {
        if (!active) {
            return builder.start();
        }
        starting.readLock().lock();
        try {
            Process process = builder.start();
            commands.put(process.pid(), process);
            return process;
        } finally {
            starting.readLock().unlock();
        }
    }

    private void reap(MethodHandle waitpid) {
        List<ProcessHandle> children = ProcessHandle.current().children().toList();
        starting.writeLock().lock();
        try {
            commands.values().removeIf(command -> !command.isAlive());
            for (ProcessHandle child : children) {
                if (!commands.containsKey(child.pid())) {
                    var _ =
                            (int)
                                    waitpid.invokeExact(
                                            (int) child.pid(), MemorySegment.NULL, WNOHANG);
                }
            }
        } catch (Throwable e) { // invokeExact declares it
            throw new IllegalStateException("waitpid failed", e);
        } finally {
            starting.writeLock().unlock();
        }
    }

    @SuppressWarnings("restricted") // the launcher enables native access
    private static MethodHandle waitpid() {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow("waitpid"),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT));
    }
}
