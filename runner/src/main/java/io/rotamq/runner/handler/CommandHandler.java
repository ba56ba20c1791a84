package io.rotamq.runner.handler;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.EventLoop;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ThreadFactory;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts a process for each job, without a shell. It inherits the runner's output, unless that is
 * wanted as a result, follow-up or reply.
 */
public final class CommandHandler implements JobHandler {
    /** How long a command may take to end after SIGTERM. */
    public static final Duration KILL_DELAY = Duration.ofSeconds(5);

    /** EX_DATAERR of sysexits.h. */
    private static final int DEAD = 65;

    /** What a shell, or env in a script's first line, says of a program that it cannot start. */
    private static final int NOT_EXECUTABLE = 126;

    private static final int NOT_FOUND = 127;
    private static final int ENDED_BY_SIGINT = 130;
    private static final int ENDED_BY_SIGTERM = 143;

    /** Linux refuses to start a process with a variable of 128 KiB. */
    private static final int MAX_VARIABLE_BYTES = 120 * 1024;

    private static final ThreadFactory THREADS = Thread.ofVirtual().name("job").factory();

    private final List<String> command;
    private final Function<List<Job>, Job> input;
    private final Consumer<String> log;
    private final OrphanReaper reaper = new OrphanReaper();

    /**
     * Throws IllegalArgumentException if the program does not exist or is not executable.
     *
     * @param input makes the jobs of a run into the one that the command gets
     */
    public CommandHandler(
            List<String> command, Function<List<Job>, Job> input, Consumer<String> log) {
        this.log = log;
        this.input = input;
        this.command = List.copyOf(command);
        String problem = missingProgram();
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    private @Nullable String missingProgram() {
        String program = command.getFirst();
        Stream<Path> candidates =
                program.contains("/")
                        ? Stream.of(Path.of(program))
                        : Stream.of(
                                        System.getenv()
                                                .getOrDefault("PATH", "/bin:/usr/bin")
                                                .split(":"))
                                .map(directory -> Path.of(directory, program));
        if (candidates.anyMatch(file -> Files.isRegularFile(file) && Files.isExecutable(file))) {
            return null;
        }
        return "'"
                + program
                + "' is not an executable file"
                + (program.contains("/") ? "" : " on the PATH")
                + (program.contains(" ") ? "; for a shell, write -- sh -c '...'" : "");
    }

    @Override
    public @Nullable String probe(EventLoop loop) {
        return missingProgram();
    }

    @Override
    public Execution start(List<Job> jobs, EventLoop loop) {
        ErrorOutput errors = new ErrorOutput();
        String topic = jobs.getFirst().topic();
        ProgressFile progress =
                new ProgressFile(
                        problem -> log.accept("ignored the progress of " + topic + ": " + problem));
        return Execution.onThread(
                        THREADS, () -> run(input.apply(jobs), errors, progress), errors::tail)
                .withProgress(progress::latest);
    }

    private Outcome run(Job job, ErrorOutput errors, ProgressFile progress)
            throws InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(JobProcesses.inOwnSession(command)).inheritIO();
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
        addTrace(job.trace(), builder.environment());
        try (JobFiles files = new JobFiles(job, builder);
                progress) {
            if (!job.metadata().containsKey(JsonLines.BATCH_SIZE)) {
                progress.open(builder.environment());
            }
            Process process = start(builder, files, errors);
            int status = awaitExit(process, errors);
            return status == 0 ? files.done() : failure(status);
        } catch (IOException e) {
            return Outcome.Ambiguous.likelyHandlersFault(String.valueOf(e.getMessage()));
        }
    }

    private Process start(ProcessBuilder builder, JobFiles files, ErrorOutput errors)
            throws IOException, InterruptedException {
        List<File> temporary = new ArrayList<>(files.linked());
        temporary.add(errors.file());
        Watchdog.INSTANCE.expect(temporary);
        try {
            errors.capture(builder);
            // On a busy machine, the steps so far can outlast the lease.
            Execution.throwIfStopped();
            Process process = reaper.start(builder);
            Watchdog.INSTANCE.started(process);
            return process;
        } finally {
            errors.unlink();
            files.unlink();
            Watchdog.INSTANCE.forget(temporary);
        }
    }

    private static void addTrace(@Nullable TraceContext trace, Map<String, String> environment) {
        if (trace != null) {
            environment.put("TRACEPARENT", trace.parent());
            environment.compute("TRACESTATE", (_, _) -> trace.state());
        }
    }

    /** Unless the command succeeds, all that it has started ends, or it would overlap the retry. */
    private static int awaitExit(Process process, ErrorOutput errors) throws InterruptedException {
        int status = -1;
        try {
            status = process.waitFor();
            return status;
        } catch (InterruptedException stop) {
            // One that has succeeded before it could be told must not run again.
            if (process.isAlive() || process.exitValue() != 0) {
                throw stop;
            }
            status = 0;
            return status;
        } finally {
            if (status != 0) {
                new JobProcesses(process).end(KILL_DELAY);
                process.onExit().join();
            }
            Watchdog.INSTANCE.forget(process);
            errors.awaitEnd();
        }
    }

    private static Outcome failure(int status) {
        String cause = "exit status " + status;
        return switch (status) {
            case DEAD -> new Outcome.Dead(cause);
            case NOT_EXECUTABLE, NOT_FOUND ->
                    Outcome.Ambiguous.likelyHandlersFault(cause + " (a program cannot be started)");
            case ENDED_BY_SIGINT, ENDED_BY_SIGTERM -> new Outcome.Retry(cause, null, true);
            default -> new Outcome.Retry(cause, null);
        };
    }

    @Override
    public boolean canStopJobs() {
        return true;
    }
}
