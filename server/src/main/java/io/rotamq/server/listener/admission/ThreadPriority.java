package io.rotamq.server.listener.admission;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;

/**
 * Lets an event loop run ahead of other threads. Linux gives each thread an equal share of a busy
 * CPU, and a cluster node has dozens for Raft, etcd and the compiler. When a fleet connects, the
 * loop would then be too slow to serve or even refuse its clients. The JVM ignores Java's own
 * priorities on Linux.
 */
public final class ThreadPriority {
    private static final Path CALLER = Path.of("/proc/thread-self");
    private static final Path THREADS = Path.of("/proc/self/task");
    private static final int NICE = -10;

    /** The value of RLIMIT_NICE that allows it. */
    private static final int NICE_LIMIT = 20 - NICE;

    private static final long CAP_SYS_NICE = 1L << 23;
    private static final int SCHED_RESET_ON_FORK = 0x4000_0000;
    private static final int PRIO_PROCESS = 0;

    /** In a thread's {@code stat}, counted from the field after its name. */
    private static final int NICE_FIELD = 16;

    private static final int POLICY_FIELD = 38;

    private ThreadPriority() {}

    /** Raises that of the calling thread, if it may and if the operator has not chosen another. */
    public static void raise() {
        raise(() -> CALLER);
    }

    /**
     * Raises that of the JVM's quick compiler (C1) likewise. If it got less CPU than the loops, its
     * queue would grow, and they would run interpreted and wait for the lock of that queue.
     */
    public static void raiseCompiler() {
        raise(ThreadPriority::findCompiler);
    }

    private static void raise(Callable<Path> find) {
        try {
            Path thread = find.call();
            if (hasDefault(thread) && isAllowed()) {
                set(Integer.parseInt(thread.toRealPath().getFileName().toString()));
            }
        } catch (Throwable e) { // a downcall declares it, and the loop works at any priority
            LoggerFactory.getLogger(ThreadPriority.class).debug("The priority stays as it is", e);
        }
    }

    /** The oldest of its threads, which the JVM never ends. */
    private static Path findCompiler() throws IOException {
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(THREADS)) {
            for (Path thread : threads) {
                if (Files.readString(thread.resolve("comm")).startsWith("C1 Compiler")) {
                    return thread;
                }
            }
        }
        throw new IOException("no thread of the C1 compiler is in " + THREADS);
    }

    private static boolean hasDefault(Path thread) throws IOException {
        String[] fields = read(thread.resolve("stat"), ".*\\) (.*)").split(" ", -1);
        return fields[NICE_FIELD].equals("0") && fields[POLICY_FIELD].equals("0");
    }

    /** Asks first, because a filter of system calls may kill a process that tries. */
    private static boolean isAllowed() throws IOException {
        String limit = read(CALLER.resolve("limits"), "Max nice priority\\s+(\\w+)");
        long capabilities =
                Long.parseUnsignedLong(read(CALLER.resolve("status"), "CapEff:\\s+(\\w+)"), 16);
        return (capabilities & CAP_SYS_NICE) != 0
                || limit.equals("unlimited")
                || Long.parseLong(limit) >= NICE_LIMIT;
    }

    private static String read(Path path, String pattern) throws IOException {
        Matcher found = Pattern.compile(pattern).matcher(Files.readString(path));
        if (!found.find()) {
            throw new IOException(path + " has an unknown form");
        }
        return found.group(1);
    }

    private static void set(int thread) throws Throwable {
        MethodHandle setScheduler = function("sched_setscheduler", ADDRESS);
        try (Arena arena = Arena.ofConfined()) {
            // Otherwise the threads that this one starts, as for TLS handshakes, would inherit it.
            if ((int) setScheduler.invoke(thread, SCHED_RESET_ON_FORK, arena.allocate(JAVA_INT))
                    == 0) {
                var _ = (int) function("setpriority", JAVA_INT).invoke(PRIO_PROCESS, thread, NICE);
            }
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(String name, MemoryLayout thirdArgument) {
        Linker linker = Linker.nativeLinker();
        return linker.downcallHandle(
                linker.defaultLookup().findOrThrow(name),
                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, thirdArgument));
    }
}
