package io.rotamq.tools.work.handler;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Starts a process for each job, without a shell. It inherits the runner's output. */
public final class CommandHandler implements JobHandler {
    /** How long a command may take to end after SIGTERM. */
    public static final Duration KILL_DELAY = Duration.ofSeconds(5);

    /** EX_DATAERR of sysexits.h. */
    private static final int DEAD = 65;

    private static final int ENDED_BY_SIGINT = 130;
    private static final int ENDED_BY_SIGTERM = 143;

    /** Linux refuses to start a process with a variable of 128 KiB. */
    private static final int MAX_VARIABLE_BYTES = 120 * 1024;

    private final List<String> command;

    /** Throws IllegalArgumentException if the program does not exist or is not executable. */
    public CommandHandler(List<String> command) {
        this.command = List.copyOf(command);
        String program = command.getFirst();
        Stream<Path> candidates =
                program.contains("/")
                        ? Stream.of(Path.of(program))
                        : Stream.of(
                                        System.getenv()
                                                .getOrDefault("PATH", "/bin:/usr/bin")
                                                .split(":"))
                                .map(directory -> Path.of(directory, program));
        if (candidates.noneMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file))) {
            throw new IllegalArgumentException(
                    "'"
                            + program
                            + "' is not an executable file"
                            + (program.contains("/") ? "" : " on the PATH")
                            + (program.contains(" ") ? "; for a shell, write -- sh -c '...'" : ""));
        }
    }

    @Override
    public Execution start(Job job, EventLoop loop) {
        return Execution.onThread(() -> run(job));
    }

    private Outcome run(Job job) throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        for (String name : Job.METADATA) {
            String variable = "JOB_" + name.toUpperCase(Locale.ROOT).replace('-', '_');
            String value = job.metadata().get(name);
            if (value == null) {
                builder.environment().remove(variable);
            } else if (value.indexOf(0) >= 0 || value.getBytes(UTF_8).length > MAX_VARIABLE_BYTES) {
                return new Outcome.Dead(variable + " is over 120 KiB or contains NUL");
            } else {
                builder.environment().put(variable, value);
            }
        }
        Process process;
        try {
            process = start(builder, job.payload());
        } catch (IOException e) {
            return new Outcome.Unavailable(String.valueOf(e.getMessage()));
        }
        try {
            int status = process.waitFor();
            return switch (status) {
                case 0 -> new Outcome.Done();
                case DEAD -> new Outcome.Dead("exit status " + status);
                case ENDED_BY_SIGINT, ENDED_BY_SIGTERM ->
                        new Outcome.Retry("exit status " + status, null, true);
                default -> new Outcome.Retry("exit status " + status, null);
            };
        } catch (InterruptedException e) {
            terminate(process);
            throw e;
        }
    }

    @Override
    public boolean canStopJobs() {
        return true;
    }

    /** Through a pipe, a command that outlives a killed runner would read a truncated payload. */
    private static Process start(ProcessBuilder builder, byte[] payload) throws IOException {
        Path input = null;
        try {
            try {
                input = Files.createTempFile("rotamq-job", null);
                Files.write(input, payload);
            } catch (IOException e) {
                throw new IOException(
                        "cannot write the payload to "
                                + System.getProperty("java.io.tmpdir")
                                + ": "
                                + e.getClass().getSimpleName(),
                        e);
            }
            return builder.redirectInput(input.toFile()).start();
        } finally {
            if (input != null && !input.toFile().delete()) {
                input.toFile().deleteOnExit();
            }
        }
    }

    /** Ends the process and its descendants, so that none of them overlaps the next attempt. */
    private static void terminate(Process process) {
        List<ProcessHandle> tree =
                Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
        tree.forEach(ProcessHandle::destroy);
        CompletableFuture.allOf(
                        tree.stream()
                                .map(ProcessHandle::onExit)
                                .toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, KILL_DELAY.toMillis(), MILLISECONDS)
                .join();
        tree.stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(each -> Stream.concat(Stream.of(each), each.descendants()))
                .toList()
                .forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }
}
