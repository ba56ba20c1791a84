package io.rotamq.commands.access;

import io.rotamq.commands.remote.ListOptions;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.WidthOption;
import io.rotamq.formats.tls.CertificateAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Issues and revokes device certificates. */
@Command(
        name = "cert",
        addMethodSubcommands = false,
        description = "Issues, lists and revokes the certificates of devices.")
public final class CertCommand extends RemoteCommand.WithUsage {
    private static final String PATH = "/api/v1/certificates";
    private static final String CA = "client-ca";

    /** Devices in the field cannot be given a new CA. */
    private static final Duration CA_VALIDITY = Duration.ofDays(30 * 365);

    private CertCommand(CommandContext context) {
        super(context);
    }

    public static CommandLine commandLine(CommandContext context) {
        return new CertCommand(context).withSubcommands("issue", "list", "revoke", "init");
    }

    /** Where new files go. */
    static final class Output {
        @Option(
                names = {"-o", "--output"},
                paramLabel = "DIR",
                description = "The directory for the new files (default: the current one).")
        private Path directory = Path.of("");

        Path file(String name) throws IOException {
            Files.createDirectories(directory.toAbsolutePath());
            return directory.resolve(name);
        }
    }

    @Command(
            name = "issue",
            description =
                    "Has the broker make a device's key and certificate, and writes NAME.key,"
                            + " NAME.pem and the CA's client-ca.pem.")
    int issue(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "NAME", description = "The device's user name.")
                    String name,
            @Option(
                            names = "--validity",
                            paramLabel = "DURATION",
                            description = "Such as 90d (default: 1825d).",
                            defaultValue = "")
                    String validity,
            @Mixin Output output) {
        String base =
                name.equals(CA) ? CA + "_" : name.replaceAll("[^\\p{L}\\p{N}._@-]|^[.-]", "_");
        try (NewFile key = NewFile.secret(output.file(base + ".key"));
                NewFile certificate = NewFile.readable(output.file(base + ".pem"))) {
            DeviceFiles files =
                    new DeviceFiles(key, certificate, output.file(base), output.file(CA + ".pem"));
            return run(
                    api,
                    broker ->
                            files.save(
                                    broker.post(PATH, Map.of("name", name, "validity", validity)),
                                    context),
                    issued ->
                            printLine(
                                    "Issued to %s until %s: %s"
                                            .formatted(
                                                    name,
                                                    issued.path("expires-at").asString(),
                                                    files.names())));
        } catch (IOException e) {
            context.printError(e);
            return ExitStatus.FAILED;
        }
    }

    @Command(name = "list", description = "Lists the issued certificates.")
    int list(@Mixin JsonOptions api, @Mixin ListOptions list, @Mixin WidthOption width) {
        return run(
                api,
                broker -> list.fetch(broker, PATH, Map.of(), "items"),
                page(
                        width.listing().optional("CHANGED-AT", "CHANGED-BY"),
                        "name",
                        "state",
                        "expires-at",
                        "serial",
                        "changed-at",
                        "changed-by"));
    }

    @Command(
            name = "revoke",
            description =
                    "Revokes the certificates of a device on all nodes, and disconnects it. Its"
                            + " session stays, and it can be issued a new one.")
    int revoke(
            @Mixin JsonOptions api,
            @Parameters(index = "0", paramLabel = "NAME", description = "The device's user name.")
                    String name,
            @Option(
                            names = "--serial",
                            paramLabel = "HEX",
                            description = "Only this one of its certificates.",
                            defaultValue = "")
                    String serial) {
        return run(
                api,
                broker -> broker.delete(PATH, Map.of("name", name, "serial", serial)),
                items("name", "state", "serial"));
    }

    @Command(
            name = "init",
            description =
                    "Makes a CA for devices and prints the settings that use it. A cluster's folder"
                            + " has one already.")
    int init(@Mixin Output output) {
        try (NewFile key = NewFile.secret(output.file(CA + ".key"));
                NewFile certificate = NewFile.readable(output.file(CA + ".pem"))) {
            String name = "RotaMQ client CA " + UUID.randomUUID().toString().substring(0, 8);
            CertificateAuthority.Issued own =
                    CertificateAuthority.create(name, Instant.now(), CA_VALIDITY).own();
            key.append(own.keyPem());
            certificate.append(own.certificatePem());
            context.err().println("Made the CA. Start the broker with these settings:");
            context.err().flush();
            context.out().print(settings(output));
            return ExitStatus.OK;
        } catch (IOException e) {
            context.printError(e);
            return ExitStatus.FAILED;
        }
    }

    private static String settings(Output output) throws IOException {
        return """
        tls:
          enabled: true
          host: 0.0.0.0
          client-certificate: optional
          ca:
            certificate: '%s'
            private-key: '%s'
            # hosts: mqtt.example.com    # further names under which devices reach the broker
        security:
          certificate-identity: cn
        """
                .formatted(yaml(output, ".pem"), yaml(output, ".key"));
    }

    private static String yaml(Output output, String extension) throws IOException {
        return output.file(CA + extension)
                .toAbsolutePath()
                .normalize()
                .toString()
                .replace("'", "''");
    }
}
