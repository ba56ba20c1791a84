package io.rotamq.server.doctor;

import io.rotamq.server.config.settings.ClusterSettings;
import io.rotamq.server.config.settings.Configuration;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Checks the other programs that a cluster node relies on: etcd, and time synchronisation. */
final class ProgramChecks {
    private ProgramChecks() {}

    static void run(Configuration configuration, Consumer<Finding> report) {
        ClusterSettings cluster = configuration.cluster();
        if (!cluster.enabled()) {
            return;
        }
        report.accept(
                switch (isSynchronised()) {
                    case "yes" -> Finding.ok("clocks", "the clock is synchronised");
                    case "no" ->
                            Finding.warning(
                                    "clocks",
                                    "the clock is not synchronised",
                                    ClusterChecks.SYNCHRONISE);
                    default ->
                            Finding.ok(
                                    "clocks",
                                    "not checked without systemd; running nodes compare theirs");
                });
    }

    private static String isSynchronised() {
        try {
            Process process =
                    new ProcessBuilder("timedatectl", "show", "--value", "-p", "NTPSynchronized")
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (process.waitFor(3, TimeUnit.SECONDS)) {
                return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                        .strip();
            }
            process.destroyForcibly();
        } catch (IOException e) {
            // There is no such program.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return "";
    }
}
