package io.rotamq.testkit.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A child process whose output is appended to a log file. */
public final class Child {
    private static final Duration RUN_LIMIT = Duration.ofMinutes(30);
    private static final Duration OUTPUT_LIMIT = Duration.ofMinutes(5);
    private static final Duration POLL = Duration.ofMillis(10);
    private static final int TAIL_CHARS = 2_000;

    private final Process process;
    private final Path log;
    private final long logStart;
    private int matchedUpTo;

    /** Starts it. Standard error goes to the log too, unless the builder redirects it. */
    public Child(ProcessBuilder builder, Path log) throws IOException {
        this.log = log;
        logStart = Files.exists(log) ? Files.size(log) : 0;
        process =
                builder.redirectErrorStream(
                                builder.redirectError().equals(ProcessBuilder.Redirect.PIPE))
                        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                        .start();
    }

    public long pid() {
        return process.pid();
    }

    public ProcessHandle handle() {
        return process.toHandle();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    public int exitStatus() {
        return process.exitValue();
    }

    /** Everything that it has printed. */
    public String output() throws IOException {
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(logStart);
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    /** Waits for a match in the output that follows the previous match. */
    public MatchResult awaitOutput(String regex) {
        Matcher matcher = Pattern.compile(regex).matcher("");
        await(
                "'" + regex + "' in " + log,
                OUTPUT_LIMIT,
                () -> matcher.reset(output()).find(matchedUpTo));
        matchedUpTo = matcher.end();
        return matcher.toMatchResult();
    }

    /** Waits for a condition, and throws IllegalStateException if the process exits first. */
    public void await(String what, Wait.Condition condition) {
        await(what, Wait.LIMIT, condition);
    }

    public void await(String what, Duration limit, Wait.Condition condition) {
        Wait.until(
                what,
                limit,
                POLL,
                () -> {
                    boolean alive = isAlive();
                    IOException failure = null;
                    try {
                        if (condition.holds()) {
                            return true;
                        }
                    } catch (IOException e) {
                        failure = e;
                    }
                    if (!alive) {
                        throw exited();
                    }
                    if (failure != null) {
                        throw failure;
                    }
                    return false;
                });
    }

    /** Returns the output once it has exited, or throws IllegalStateException if it failed. */
    public String awaitExit() throws IOException {
        if (awaitStatus(RUN_LIMIT) != 0) {
            throw exited();
        }
        return output();
    }

    /** Returns the exit status, or throws IllegalStateException after the limit. */
    public int awaitStatus(Duration limit) {
        Wait.until("the exit of the process that writes " + log, limit, POLL, () -> !isAlive());
        return exitStatus();
    }

    /** Writes a line to its standard input. */
    public void writeLine(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Ends its standard input. */
    public void closeInput() throws IOException {
        process.getOutputStream().close();
    }

    /** Sends a signal, such as CONT, unless it has exited. Waits for a STOP to take effect. */
    public void signal(String name) {
        signal(name, Stream.of(handle()));
    }

    /** Like {@link #signal}, as if its whole machine had failed. */
    public void signalWithDescendants(String name) {
        signal(name, Stream.concat(Stream.of(handle()), process.descendants()));
    }

    private void signal(String name, Stream<ProcessHandle> processes) {
        if (!isAlive()) {
            return;
        }
        String pids = processes.map(each -> " " + each.pid()).collect(Collectors.joining());
        try {
            Process kill = new ProcessBuilder("sh", "-c", "kill -" + name + pids).start();
            if (kill.onExit().join().exitValue() != 0 && isAlive()) {
                throw new IOException("cannot send SIG" + name + " to process " + pid());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (name.equals("STOP")) {
            // Signals are asynchronous: on a busy machine it could still answer a request.
            Wait.until("process " + pid() + " to stop", Wait.LIMIT, POLL, this::isStopped);
        }
    }

    /** Whether every thread has stopped or exited. True on systems without /proc. */
    private boolean isStopped() throws IOException {
        Path tasks = Path.of("/proc", Long.toString(pid()), "task");
        if (!Files.exists(tasks)) {
            return true;
        }
        try (Stream<Path> threads = Files.list(tasks)) {
            for (Path thread : threads.toList()) {
                String stat = new String(Files.readAllBytes(thread.resolve("stat")), UTF_8);
                char state = stat.charAt(stat.lastIndexOf(')') + 2);
                if ("TtZX".indexOf(state) < 0) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Sends SIGTERM and returns the exit status. */
    public int stop() {
        process.destroy();
        return awaitStatus(Wait.LIMIT);
    }

    /** Sends SIGKILL to it and its descendants, and waits. */
    public void kill() {
        if (isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            process.onExit().join();
        }
    }

    /** The exception for a process that should not have exited, with the end of its log. */
    public IllegalStateException exited() throws IOException {
        String output = output();
        return new IllegalStateException(
                "exit status "
                        + exitStatus()
                        + "; "
                        + log
                        + " ends:\n"
                        + output.substring(Math.max(0, output.length() - TAIL_CHARS)));
    }
}
