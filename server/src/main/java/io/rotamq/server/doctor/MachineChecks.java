package io.rotamq.server.doctor;

import io.rotamq.config.LoadedConfiguration;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.StoreSettings;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.server.admin.access.TokensFile;
import io.rotamq.server.node.tuning.FileDescriptors;
import io.rotamq.server.node.tuning.MemoryMargin;
import io.rotamq.server.security.Security;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Checks this machine against a configuration, before a start or while its node runs. Blocks. */
public final class MachineChecks {
    private MachineChecks() {}

    /** Leaves nothing behind, and starts no node. */
    public static void beforeStart(LoadedConfiguration loaded, Consumer<Finding> report) {
        Configuration configuration = loaded.configuration();
        settings(loaded, report);
        NetworkChecks.ownPorts(configuration, report);
        NetworkChecks.peers(configuration, Set.of(), report);
        new CertificateChecks(configuration, Instant.now(), false).run(report);
        DiskChecks.run(configuration, true, report);
        StreamChecks.beforeStart(configuration).forEach(report);
        limits(configuration, FileDescriptors.ofProcess(), report);
    }

    /** Only reads, since the earlier release may be running, and have the ports and the data. */
    public static void beforeUpgrade(LoadedConfiguration loaded, Consumer<Finding> report) {
        Configuration configuration = loaded.configuration();
        settings(loaded, report);
        NetworkChecks.peers(configuration, Set.of(), report);
        new CertificateChecks(configuration, Instant.now(), false).run(report);
        DiskChecks.run(configuration, false, report);
        StreamChecks.beforeStart(configuration).forEach(report);
        limits(configuration, FileDescriptors.ofProcess(), report);
    }

    /** Only reads. {@code linked} are the other nodes that are known to run. */
    static List<Finding> whileRunning(
            Configuration configuration, Set<String> linked, String slowDisk) {
        List<Finding> findings = new ArrayList<>();
        NetworkChecks.peers(configuration, linked, findings::add);
        new CertificateChecks(configuration, Instant.now(), true).run(findings::add);
        DiskChecks.run(configuration, false, findings::add);
        if (!slowDisk.isEmpty()) {
            findings.add(DiskChecks.slow(slowDisk));
        }
        limits(configuration, FileDescriptors.ofProcess(), findings::add);
        return findings;
    }

    private static void settings(LoadedConfiguration loaded, Consumer<Finding> report) {
        List<String> warnings = new ArrayList<>(loaded.warnings());
        try {
            warnings.addAll(Security.check(loaded.configuration().security()));
            Path tokens = loaded.configuration().node().adminAccess().tokensFile();
            if (tokens != null) {
                TokensFile.read(tokens);
            }
            report.accept(
                    Finding.ok("settings", "the configuration, users and tokens are readable"));
        } catch (IOException e) {
            report.accept(
                    Finding.error(
                            "settings",
                            FileErrors.describe(e),
                            "correct that file, or copy the whole folder again"));
        }
        String fix = "change the setting as the message says, unless you mean it";
        warnings.forEach(text -> report.accept(Finding.warning("settings", text, fix)));
    }

    static void limits(
            Configuration configuration, FileDescriptors files, Consumer<Finding> report) {
        StoreSettings storage = configuration.storage();
        int wanted = configuration.limits().maxConnections();
        int possible =
                new FileDescriptors(files.limit(), 0)
                        .connections(storage.enabled(), configuration.cluster().enabled());
        String text =
                "%d of %d files are open; the limit allows about %d connections"
                        .formatted(files.open(), files.limit(), Math.min(wanted, possible));
        boolean few = possible < Math.min(wanted, FileDescriptors.FEW_CONNECTIONS);
        report.accept(
                few || files.open() > files.limit() / 5 * 4
                        ? Finding.warning(
                                "files",
                                text,
                                "raise the hard limit of open files: LimitNOFILE=1048576 for"
                                        + " systemd, --ulimit nofile=1048576 for a container")
                        : Finding.ok("files", text));
        MemoryMargin.warning(storage.enabled() ? storage.writeBuffers() + storage.blockCache() : 0)
                .map(warning -> warning.split("; ", 2))
                .ifPresent(parts -> report.accept(Finding.warning("memory", parts[0], parts[1])));
    }
}
