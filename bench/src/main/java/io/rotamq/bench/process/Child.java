package io.rotamq.bench.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A child process whose output is appended to a log file. */
public final class Child {
    private static final Duration RUN_LIMIT = Duration.ofMinutes(30);
    private static final int TAIL_CHARS = 2_000;

    private final Process process;
    private final Path log;
    private final long logStart;
    private int matchedUpTo;

    Child(ProcessBuilder builder, Path log) throws IOException {
        this.log = log;
        logStart = Files.exists(log) ? Files.size(log) : 0;
        process =
                builder.redirectErrorStream(true)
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
        Wait.until(
                "'" + regex + "' in " + log,
                Duration.ofMinutes(5),
                Duration.ofMillis(20),
                () -> {
                    boolean alive = isAlive();
                    boolean found = matcher.reset(output()).find(matchedUpTo);
                    if (!found && !alive) {
                        throw exited();
                    }
                    return found;
                });
        matchedUpTo = matcher.end();
        return matcher.toMatchResult();
    }

    /** Returns the output once it has exited, or throws IllegalStateException if it failed. */
    public String awaitExit() throws IOException {
        awaitEnd(RUN_LIMIT);
        if (exitStatus() != 0) {
            throw exited();
        }
        return output();
    }

    /** Sends a signal, such as STOP or CONT. */
    public void signal(String name) throws IOException {
        if (isAlive()) {
            new ProcessBuilder("sh", "-c", "kill -" + name + " " + pid()).start().onExit().join();
        }
    }

    /** Sends SIGTERM and waits. */
    public void stop() {
        process.destroy();
        awaitEnd(Wait.LIMIT);
    }

    /** Sends SIGKILL to it and its descendants, and waits. */
    public void kill() {
        if (isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
            awaitEnd(Wait.LIMIT);
        }
    }

    private void awaitEnd(Duration limit) {
        Wait.until(
                "the exit of the process that writes " + log,
                limit,
                Duration.ofMillis(5),
                () -> !isAlive());
    }

    IllegalStateException exited() throws IOException {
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
