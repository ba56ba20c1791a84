package io.rotamq.runner.handler;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command and all that it has started. The command leads a POSIX session, so a process still
 * belongs to it after its parent has ended, or in a process group of its own, as under {@code
 * timeout}. Without {@code setsid} or {@code /proc}, only the command's descendants are known.
 */
final class JobProcesses {
    private static final long FIRST_POLL_MILLIS = 5;
    private static final long MAX_POLL_MILLIS = 100;

    /** The second field of {@code stat}, which may hold any character. */
    private static final Pattern NAME = Pattern.compile("(?s) \\(.*\\)");

    /** The JDK cannot start a session. This program does, and then becomes the command. */
    private static final @Nullable String SETSID = findSetsid();

    private final ProcessHandle leader;

    /** Those that were running at the last look, since some may have left the session. */
    private List<ProcessHandle> known;

    JobProcesses(Process command) {
        leader = command.toHandle();
        known = List.of(leader);
    }

    static boolean haveSessions() {
        return SETSID != null;
    }

    /** That of the runner; empty if it is not known. */
    static String ownSession() {
        String[] self = stat("self");
        return self == null ? "" : self[4];
    }

    /** The command line that runs the command in a session of its own, where that is possible. */
    static List<String> inOwnSession(List<String> command) {
        return SETSID == null
                ? command
                : Stream.concat(Stream.of(SETSID, "--"), command.stream()).toList();
    }

    private static @Nullable String findSetsid() {
        // In a PID namespace with another's /proc, the numbers there name the wrong processes.
        String[] self = stat("self");
        if (self == null || !self[0].equals(Long.toString(ProcessHandle.current().pid()))) {
            return null;
        }
        return Stream.of(("/usr/bin:/bin:" + System.getenv().getOrDefault("PATH", "")).split(":"))
                .map(directory -> Path.of(directory, "setsid"))
                .filter(file -> file.isAbsolute() && Files.isExecutable(file))
                .map(Path::toString)
                .findFirst()
                .orElse(null);
    }

    /** Sends SIGTERM, and SIGKILL after the delay. Returns when all have ended. */
    void end(Duration killDelay) {
        // The search of the session is slow on a busy machine, and a lease leaves little time.
        List<ProcessHandle> told = withDescendants(Stream.of(leader)).toList();
        told.forEach(ProcessHandle::destroy);
        known = told;
        look();
        known.stream().filter(each -> !told.contains(each)).forEach(ProcessHandle::destroy);
        await(killDelay, _ -> {});
        // Repeated, since they may fork meanwhile; bounded, since another user's cannot be killed.
        await(killDelay, ProcessHandle::destroyForcibly);
    }

    /** Ignores interrupts: they ask for the very stop that is under way. */
    private void await(Duration limit, Consumer<ProcessHandle> forEachRunning) {
        long deadline = System.nanoTime() + limit.toNanos();
        long pause = FIRST_POLL_MILLIS;
        while (!known.isEmpty() && System.nanoTime() - deadline < 0) {
            known.forEach(forEachRunning);
            var _ = Thread.interrupted();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pause));
            pause = Math.min(2 * pause, MAX_POLL_MILLIS);
            look();
        }
    }

    /** Finds those that are running. */
    private void look() {
        known =
                withDescendants(Stream.concat(known.stream(), sessionMembers()).distinct())
                        .distinct()
                        .filter(JobProcesses::isRunning)
                        .toList();
    }

    private static Stream<ProcessHandle> withDescendants(Stream<ProcessHandle> processes) {
        return processes
                .filter(JobProcesses::isRunning)
                .flatMap(each -> Stream.concat(Stream.of(each), each.descendants()));
    }

    private Stream<ProcessHandle> sessionMembers() {
        if (SETSID == null) {
            return Stream.empty();
        }
        String session = Long.toString(leader.pid());
        return Stream.of(Objects.requireNonNullElse(new File("/proc").list(), new String[0]))
                .filter(name -> Character.isDigit(name.charAt(0)))
                .filter(pid -> isInSession(pid, session))
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream());
    }

    private static boolean isInSession(String pid, String session) {
        String[] stat = stat(pid);
        return stat != null && stat[4].equals(session);
    }

    /** To the JDK a zombie is alive, and in a container nobody may ever collect it. */
    private static boolean isRunning(ProcessHandle process) {
        String[] stat = SETSID == null ? null : stat(Long.toString(process.pid()));
        return process.isAlive() && (stat == null || !stat[1].equals("Z"));
    }

    /** Process id, state, parent, process group, session and the rest; null if it has gone. */
    private static String @Nullable [] stat(String pid) {
        try (InputStream in = new FileInputStream("/proc/" + pid + "/stat")) {
            String line = new String(in.readAllBytes(), ISO_8859_1);
            String[] fields = NAME.matcher(line).replaceFirst("").split(" ", 6);
            return fields.length == 6 ? fields : null;
        } catch (IOException e) {
            return null;
        }
    }
}
