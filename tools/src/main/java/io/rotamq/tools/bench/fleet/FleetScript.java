package io.rotamq.tools.bench.fleet;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.tools.bench.load.RunListener;
import io.rotamq.tools.client.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/** The order of a fleet's events: given in advance, or step by step by another program. */
public final class FleetScript {
    public static final String STEPS = "begin NAME, cut, stop, start, end or verify";
    private static final String BEGIN = "begin ";

    private final FleetRun run;
    private final RunListener listener;

    public FleetScript(FleetRun run, RunListener listener) {
        this.run = run;
        this.listener = listener;
    }

    /** Connects, cuts and runs the commands, and verifies the fleet after each of these events. */
    public void play(int cuts, List<String> commands) throws IOException {
        run.connect();
        for (int done = 0; run.awaitRecovery(); done++) {
            run.verify();
            if (done == cuts + commands.size() || run.hasFailed()) {
                return;
            }
            if (done < cuts) {
                run.begin("cut");
                run.cut();
            } else {
                execute(commands.get(done - cuts));
            }
        }
    }

    /**
     * Connects, and then takes one step for each line of the input, until that ends. It answers the
     * first connect and each step with {@code ok}, or with {@code failed} once the run has failed.
     */
    public void follow(InputStream input, PrintWriter answers) throws IOException {
        Queue<String> steps = new ConcurrentLinkedQueue<>();
        Thread reader = readLines(input, steps::add);
        run.connect();
        run.awaitRecovery();
        while (true) {
            Terminal.println(answers, run.hasFailed() ? "failed" : "ok");
            answers.flush();
            run.await(() -> !steps.isEmpty() || !reader.isAlive());
            String step = steps.poll();
            if (step == null || listener.stopRequested()) {
                return;
            }
            take(step.strip());
        }
    }

    private void take(String step) throws IOException {
        switch (step) {
            case "cut" -> run.cut();
            case "stop" -> run.stop();
            case "start" -> run.start();
            case "end" -> run.awaitRecovery();
            case "verify" -> run.verify();
            default -> {
                if (!step.startsWith(BEGIN)) {
                    throw new IllegalArgumentException(
                            "a step must be " + STEPS + ", not '" + step + "'");
                }
                run.begin(step.substring(BEGIN.length()));
            }
        }
    }

    private void execute(String command) throws IOException {
        run.begin(command);
        Process process = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
        process.getOutputStream().close();
        Queue<String> output = new ConcurrentLinkedQueue<>();
        readLines(process.getInputStream(), output::add);
        run.await(() -> {
            for (String line; (line = output.poll()) != null; ) {
                listener.progress(line);
            }
            return !process.isAlive();
        });
        if (process.isAlive()) {
            process.destroy();
        } else if (process.exitValue() != 0) {
            run.fail("the command ended with status " + process.exitValue());
        }
    }

    private static Thread readLines(InputStream input, Consumer<String> lines) {
        BufferedReader reader = new BufferedReader(new InputStreamReader(input, UTF_8));
        return Thread.ofPlatform().daemon().start(() -> reader.lines().forEach(lines));
    }
}
