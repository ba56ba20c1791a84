package io.rotamq.workers.runner;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.runner.WorkCommand;
import io.rotamq.testkit.process.Commands;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import picocli.CommandLine;

/** {@code rotamq work} on a thread of this process. */
public final class RunningWork implements AutoCloseable {
    private final StringWriter log = new StringWriter();
    private final CompletableFuture<Runnable> stop = new CompletableFuture<>();
    private final CompletableFuture<Integer> status;

    public RunningWork(int port, String filter, Object... arguments) {
        this(Commands.of(filter, "--broker=localhost:" + port, Commands.of(arguments)));
    }

    public RunningWork(List<String> arguments) {
        CommandLine command =
                new CommandLine(new WorkCommand((_, action) -> stop.complete(action)))
                        .setCaseInsensitiveEnumValuesAllowed(true)
                        .setErr(new PrintWriter(log));
        String[] all = arguments.toArray(String[]::new);
        status =
                CompletableFuture.supplyAsync(
                        () -> command.execute(all), Thread::startVirtualThread);
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(assertion);
    }

    public String log() {
        return log.toString();
    }

    /** Once it has subscribed. */
    public String clientId() {
        return log().replaceFirst("(?s).*? as ([^\\s,]+).*", "$1");
    }

    public RunningWork awaitLog(String text) {
        eventually(() -> assertThat(log()).contains(text));
        return this;
    }

    public RunningWork awaitSubscribed() {
        return awaitLog("working on");
    }

    /** What SIGTERM does. */
    public RunningWork requestStop() {
        stop.thenAccept(Runnable::run);
        return this;
    }

    public int exitStatus() {
        return status.copy().orTimeout(90, TimeUnit.SECONDS).join();
    }

    @Override
    public void close() {
        requestStop().exitStatus();
    }
}
