package io.rotamq.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Has {@code rotamq context} save connections with their secrets, and logs in with them. A context
 * holds absolute paths and ports, which are replaced when the sample is opened.
 */
final class SampleContexts {
    private static final String ADMIN = "127.0.0.1:11731";
    private static final String TLS = "127.0.0.1:11732";

    /** The file that names the directory of the recording. */
    private static final String HOME = "recorded-in";

    private final Path directory;

    SampleContexts(Path directory) {
        this.directory = directory;
    }

    List<String> write() throws Exception {
        List<String> tokens = SampleTokens.write(directory);
        Cli.output("passwd", directory.resolve("users").toString(), "app");
        try (CliProcess broker = startWithNewCertificates()) {
            issueCertificate(broker);
        }
        String addresses =
                " --admin=http://%s --broker=%s --ca-file=device/client-ca.pem"
                        .formatted(ADMIN, TLS);
        runProcess(
                "context add device --token-file=monitor.token --cert=device/device.pem"
                        + " --key=device/device.key"
                        + addresses);
        runProcess(
                "context add production --token-file=- --username=app --password="
                        + Cli.PASSWORD
                        + addresses);
        output("context use production");
        Files.writeString(directory.resolve(HOME), directory.toString());
        return Commands.of(tokens, "users", ".config", HOME);
    }

    void assertWhole() throws Exception {
        try (CliProcess broker = startWithNewCertificates()) {
            issueCertificate(broker);
            relocate(broker);

            assertThat(output("context list")).contains("device", "production");
            assertThat(output("token whoami --json")).contains("\"ops\"");
            assertThat(output("token whoami --json --context=device")).contains("\"monitor\"");
            output("groups create pool pool/#");
            runProcess("work --group=pool --until-empty -- true");
            runProcess("work --group=pool --until-empty --context=device -- true");
        }
    }

    /** A context only names the files of certificates, so the sample keeps none that can expire. */
    private CliProcess startWithNewCertificates() throws IOException {
        String tls = Cli.output("cert", "init", "--output=" + directory.resolve("ca"));
        Files.writeString(directory.resolve("rotamq.yaml"), tls.replace("0.0.0.0", "127.0.0.1"));
        return CliProcess.broker(
                directory,
                List.of(),
                "--config=rotamq.yaml",
                "--set=admin.tokens-file=tokens",
                SampleState.USERS);
    }

    private void issueCertificate(CliProcess broker) throws IOException {
        Cli.output(
                "cert",
                "issue",
                "device",
                "--output=" + directory.resolve("device"),
                "--admin=" + broker.adminUrl(),
                "--token-file=" + directory.resolve("ops.token"));
    }

    private void relocate(CliProcess broker) throws IOException {
        String recorded = Files.readString(directory.resolve(HOME));
        try (Stream<Path> files = Files.walk(directory.resolve(".config"))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Files.writeString(
                        file,
                        Files.readString(file)
                                .replace(recorded, directory.toString())
                                .replace(ADMIN, "127.0.0.1:" + broker.port("admin"))
                                .replace(TLS, "127.0.0.1:" + broker.port("tls")));
            }
        }
    }

    private String output(String command) {
        Cli result = Cli.run(Map.of("HOME", directory.toString()), command.split(" "));
        assertThat(result.status()).as(result.err()).isZero();
        return result.out();
    }

    /** A command that asks for a secret reads the admin's token. */
    private void runProcess(String command) throws IOException, InterruptedException {
        List<String> wrapper =
                List.of(
                        "env",
                        "XDG_CONFIG_HOME=" + directory.resolve(".config"),
                        "sh",
                        "-c",
                        "exec \"$@\" <ops.token",
                        "sh");
        try (CliProcess process = new CliProcess(directory, wrapper, List.of(command.split(" ")))) {
            assertThat(process.exitStatus()).as(process.log()).isZero();
        }
    }
}
