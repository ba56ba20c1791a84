package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.ConfigurationReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What {@code rotamq import mosquitto} writes, lists and refuses. In the samples, ; ends a line.
 */
class ImportCommandIT {
    private static final String HASH = "$6$c2FsdA==$" + "A".repeat(86) + "==";

    @TempDir Path directory;

    @BeforeEach
    void writePasswords() throws IOException {
        write("passwd", "ann:" + HASH);
    }

    @Test
    void followsIncludesAndListsWhatItLeavesOutWithoutSecrets() throws Exception {
        Files.createDirectory(directory.resolve("conf.d"));
        write("conf.d/a.conf", "listener 9001 ::1;allow_anonymous true;protocol websockets");
        write("conf.d/B.conf", "allow_anonymous false;password_file passwd");
        write("conf.d/c.conf.old", "allow_anonymous true");

        Cli result =
                run(
                        "pid_file /run/m.pid;max_queued_messages 0;persistent_client_expiration"
                                + " 2m;max_packet_size 20;connection up;remote_password"
                                + " sesame;include_dir conf.d");

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out())
                .contains(
                        "conf:1: pid_file",
                        "conf:4: max_packet_size",
                        "conf:6: remote_password",
                        "a.conf:2: allow_anonymous")
                .doesNotContain("sesame", "max_queued");
        assertThat(settings())
                .contains(
                        "mqtt.enabled: false",
                        "admin.enabled: false",
                        "websocket.port: 9001",
                        "security.allow-anonymous: false",
                        "session.max-expiry: 60d",
                        "session.max-queued-messages: 100000000");
        assertThat(Files.getPosixFilePermissions(directory.resolve("users")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "persistent_client_expiration 14d;max_queued_bytes 1000000;sys_interval 30",
                "max_queued_messages 0;max_queued_bytes 0;connection up;address far;topic a out 2",
                "listener 9001;protocol websockets;mount_point a/",
                "listener 8883;certfile a.pem;keyfile a.pem;cafile a.pem;require_certificate"
                        + " true;use_identity_as_username true;mount_point a/",
                "acl_file acl"
            })
    void warnsOfNothingThatItWroteItself(String lines) throws Exception {
        write("acl", "user ann;topic #;topic read a/b;pattern $SYS/%c;pattern %u/#;pattern %u/a");

        Cli result = run("listener 1883;password_file passwd;" + lines);

        assertThat(result.status()).isZero();
        assertThat(result.err()).isEmpty();
    }

    @Test
    void aListenerOptionDoesNotReachTheListenerOfAnotherFile() throws Exception {
        Files.createDirectory(directory.resolve("conf.d"));
        write("conf.d/a.conf", "allow_anonymous true;protocol websockets");

        Cli result = run("per_listener_settings true;listener 1884;include_dir conf.d");

        assertThat(result.out()).contains("a.conf:1: allow_anonymous: no listener line precedes");
        assertThat(settings())
                .contains(
                        "mqtt.enabled: true",
                        "websocket.enabled: false",
                        "security.allow-anonymous: false");
    }

    @Test
    void anOptionThatMosquittoCanLoseAfterAnIncludeDisablesItsListener() throws Exception {
        Files.createDirectory(directory.resolve("conf.d"));
        write("conf.d/a.conf", "listener 9001;protocol websockets;password_file passwd");

        Cli result =
                run(
                        "per_listener_settings true;listener 1884;password_file passwd;include_dir"
                                + " conf.d;allow_anonymous true");

        assertThat(result.out()).contains("conf:5: allow_anonymous: Mosquitto can lose");
        assertThat(settings())
                .contains(
                        "mqtt.enabled: false",
                        "websocket.enabled: true",
                        "security.allow-anonymous: false");
    }

    @Test
    void findsTheFilesOfAContainerUnderARoot() throws Exception {
        Path config =
                Files.createDirectories(directory.resolve("mosquitto/config/conf.d")).getParent();
        write("mosquitto/config/passwd", "bob:" + HASH);
        write("mosquitto/config/acl", "user bob;topic jobs");
        write("mosquitto/config/tls.pem", "");
        write("mosquitto/config/conf.d/a.conf", "acl_file /../mosquitto/config/acl");

        Cli result =
                run(
                        "listener 8883;password_file /mosquitto/config/passwd;certfile"
                                + " /mosquitto/config/tls.pem;keyfile mosquitto/config/tls.pem;"
                                + "include_dir /mosquitto/config/conf.d",
                        "--root",
                        directory.toString());

        assertThat(result.status()).as(result.err()).isZero();
        assertThat(result.out()).contains("The admin port is off", "admin.enabled");
        assertThat(directory.resolve("users")).hasContent("bob:" + HASH);
        assertThat(directory.resolve("rotamq.yaml"))
                .content()
                .contains("jobs", config.resolve("tls.pem").toString());
    }

    @Test
    void aMissingCertificateIsNamedWithItsLine() throws Exception {
        Cli result = run("listener 8883;certfile /no/such/tls.pem;keyfile passwd");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err())
                .contains("conf:2: certfile /no/such/tls.pem: there is no such file", "--root")
                .doesNotContain("keyfile");
    }

    @Test
    void aRootMustBeADirectory() throws Exception {
        Cli result = run("listener 1884", "--root", directory.resolve("missing").toString());

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains("--root", "not a directory");
    }

    @Test
    void aWildcardAddressKeepsItsFamily() throws Exception {
        Cli result = run("listener 1884 ::;listener 1885 0.0.0.0");

        assertThat(result.out()).contains("conf:1: listener: not supported");
        assertThat(settings()).contains("mqtt.port: 1885", "mqtt.dual-stack: false");
    }

    @Test
    void aFileWithoutListenersStaysOnLoopback() throws Exception {
        run("persistence true");

        assertThat(settings())
                .contains(
                        "mqtt.host: 127.0.0.1",
                        "websocket.enabled: false",
                        "security.allow-anonymous: true");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "plugin auth.so",
                "mount_point a/",
                "bind_interface eth1",
                "psk_hint h",
                "use_identity_as_username true",
                "use_subject_as_username true",
                "require_certificate true",
                "clientid_prefixes secure-",
                "acl_flie acl"
            })
    void aRestrictionThatCannotBeKeptDisablesTheListener(String option) throws Exception {
        Cli result = run("listener 1883;allow_anonymous true;" + option);

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.out()).contains("conf:3: " + option.split(" ", 2)[0] + ": not supported");
        assertThat(settings()).contains("mqtt.enabled: false", "tls.enabled: false");
    }

    @Test
    void noListenerGetsTheLooserPolicyOfAnother() throws Exception {
        write("acl", "user ann;topic a");

        Cli result =
                run(
                        "per_listener_settings true;listener 1883 localhost;allow_anonymous"
                                + " true;listener 9001;protocol websockets;password_file"
                                + " passwd;listener 8883;certfile c;keyfile k;password_file"
                                + " passwd;acl_file acl");

        assertThat(result.out())
                .contains(
                        "conf:2: listener: gets the stricter",
                        "conf:7: listener: disabled",
                        "conf:11: acl_file");
        assertThat(settings())
                .contains(
                        "mqtt.enabled: true",
                        "websocket.enabled: true",
                        "tls.enabled: false",
                        "security.allow-anonymous: false");
    }

    @Test
    void leavesOutUsersThatWouldMeanSomethingElse() throws Exception {
        write(
                "passwd",
                "ann:%1$s;a*:%1$s;twice:%1$s;twice:%1$s;plain:sesame;sesame".formatted(HASH));
        write("acl", "user a*;topic #");

        Cli result = run("password_file passwd;acl_file acl");

        assertThat(result.out())
                .contains("passwd:2", "passwd:3", "passwd:4", "passwd:5", "passwd:6", "acl:2")
                .doesNotContain("sesame");
        assertThat(directory.resolve("users")).hasContent("ann:" + HASH);
        assertThat(directory.resolve("rotamq.yaml"))
                .content()
                .endsWith("acl:\n    - {topic: \"#\", permission: deny}\n");
    }

    @ParameterizedTest
    @CsvSource({
        "acl_file missing, '', missing: cannot read",
        "#;password_file /no/such/passwd, '', conf:2: password_file /no/such/passwd: cannot read",
        "password_file /no/such/passwd, '', with --root",
        "include_dir /no/such/conf.d, '', with --root",
        "listener http, '', conf:1: listener is not",
        "allow_anonymous maybe, '', neither true nor false",
        "include_dir missing, '', cannot list",
        "acl_file acl;per_listener_settings true, '', must precede",
        "acl_file acl, topic dney a, acl:1: the access",
        "acl_file acl, topic deny a/#/b, not a topic filter",
        "acl_file acl, usr ann, acl:1"
    })
    void invalidInputWritesNothing(String conf, String acl, String message) throws Exception {
        write("acl", acl);

        Cli result = run(conf);

        assertThat(result.status()).isEqualTo(2);
        assertThat(result.err()).contains(message);
        assertThat(directory.resolve("rotamq.yaml")).doesNotExist();
    }

    @Test
    void readsAWindowsFileAndKeepsAnExistingResult() throws Exception {
        run("\uFEFFlistener  1884 ::1 \r;\r;  allow_anonymous true # for now\r;");

        assertThat(run("listener 1885").err()).contains("--force");
        assertThat(settings()).contains("mqtt.port: 1884", "security.allow-anonymous: true");
    }

    private Cli run(String conf, String... options) throws IOException {
        String file = write("mosquitto.conf", conf).toString();
        Stream<String> command =
                Stream.of("import", "mosquitto", file, "--output", directory.toString());
        return Cli.run(Stream.concat(command, Stream.of(options)).toArray(String[]::new));
    }

    private List<String> settings() throws Exception {
        return ConfigurationReader.read(directory.resolve("rotamq.yaml"), Map.of(), List.of())
                .lines()
                .stream()
                .map(line -> line.key() + ": " + line.value())
                .toList();
    }

    private Path write(String name, String lines) throws IOException {
        return Files.writeString(directory.resolve(name), lines.replace(';', '\n'));
    }
}
