package io.rotamq.server.doctor;

import io.rotamq.cluster.supervisor.EtcdProgram;
import io.rotamq.config.settings.ClusterSettings;
import io.rotamq.config.settings.Configuration;
import io.rotamq.formats.text.FileErrors;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Checks the other programs that a cluster node relies on: etcd, and time synchronisation. It
 * starts them, so only the command calls it, never a broker.
 */
public final class ProgramChecks {
    private ProgramChecks() {}

    public static void run(Configuration configuration, Consumer<Finding> report) {
        ClusterSettings cluster = configuration.cluster();
        if (!cluster.enabled()) {
            return;
        }
        if (cluster.peers().supervisedEtcd() && cluster.peers().find(cluster.node()).isPresent()) {
            report.accept(etcd(cluster.peers().etcdProgram()));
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

    private static Finding etcd(@Nullable Path configured) {
        try {
            EtcdProgram etcd = EtcdProgram.find(configured);
            String found = etcd.path() + " is version " + etcd.version();
            return etcd.isMaintained()
                    ? Finding.ok("versions", found)
                    : Finding.warning(
                            "versions",
                            found
                                    + ", which gets no more fixes and lacks some for leases and"
                                    + " reads",
                            "install etcd 3.5, as in Debian 13, on one peer after the other");
        } catch (IOException e) {
            String[] sentences = FileErrors.describe(e).split("\\. ", 2);
            return Finding.error(
                    "versions",
                    sentences[0],
                    sentences.length > 1 ? sentences[1] : "install etcd again");
        }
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
