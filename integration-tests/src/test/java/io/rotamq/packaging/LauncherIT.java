package io.rotamq.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Main;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.FreePort;
import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The launcher keeps non-ASCII text whole where the locale is unset, C or not installed, keeps new
 * files private, and its JVM options yield to the user's.
 */
@Timeout(180)
class LauncherIT {
    @TempDir Path directory;

    /** Lays out a distribution whose jar only points to the classes of this build. */
    @BeforeEach
    void install() throws Exception {
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.put(Attributes.Name.MAIN_CLASS, Main.class.getName());
        attributes.put(
                Attributes.Name.CLASS_PATH,
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                        .map(entry -> Path.of(entry).toUri().toString())
                        .collect(Collectors.joining(" ")));
        Path jar = Files.createDirectory(directory.resolve("lib")).resolve("rotamq-server-0.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        succeed(
                "mkdir bin; cp '%1$s/rotamq' bin; cp '%1$s/scripts/find-jdk' '%1$s/server/src/main/dist/jvm.options' lib"
                        .formatted(Shell.SOURCES));
    }

    @Test
    void publishKeepsTopicAndPayloadWithoutLang() throws Exception {
        try (TestBroker broker = TestBroker.administered()) {
            RawClient subscriber = broker.v5();
            subscriber.subscribe("loc/#", 1);

            succeed("bin/rotamq publish loc/büro Grüße --admin " + broker.admin().url());

            Received message = subscriber.receive();
            assertThat(message.topic()).isEqualTo("loc/büro");
            assertThat(message.text()).isEqualTo("Grüße");
        }
    }

    @Test
    void passwdKeepsFileNameUserAndPasswordInTheCLocale() throws Exception {
        succeed("echo pässwort | LC_ALL=C bin/rotamq passwd nützer josé --cost 1; mv nützer users");

        try (TestBroker broker =
                TestBroker.start("security.users-file=" + directory.resolve("users"))) {
            ConnectPacket login = ConnectPacket.v5("c").credentials("josé", "pässwort");
            assertThat(broker.open().tryConnect(login).code()).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"LANG=xx_XX.UTF-8", "LANG=C.UTF-8 LC_TIME=xx_XX.UTF-8"})
    void environmentAndOutputAreUtf8WhenTheLocaleIsNotInstalled(String locale) throws Exception {
        assertThat(succeed(locale + " ROTAMQ_NODE_DATA=größe bin/rotamq config show"))
                .contains("größe");
    }

    @Test
    void aPasswordOnStandardInputMayComeFromAFileSavedOnWindows() throws Exception {
        Files.writeString(
                directory.resolve("saved"), "\uFEFFpässwort\r\n", StandardCharsets.UTF_16LE);
        succeed("bin/rotamq passwd users ann --cost 1 < saved");

        try (TestBroker broker =
                TestBroker.start("security.users-file=" + directory.resolve("users"))) {
            ConnectPacket login = ConnectPacket.v5("c").credentials("ann", "pässwort");
            assertThat(broker.open().tryConnect(login).code()).isZero();
        }
    }

    @Test
    void textThatIsNotUtf8IsRefused() throws Exception {
        Shell argument = run("echo secret | bin/rotamq passwd users $'jos\\xe9'");
        Shell input = run("echo $'p\\xe4sswort' | bin/rotamq passwd users ann");

        assertThat(argument.status()).isEqualTo(2);
        assertThat(argument.output()).contains("argument 3 is not valid UTF-8");
        assertThat(input.status()).isEqualTo(1);
        assertThat(input.output()).contains("standard input is not UTF-8");
        assertThat(directory.resolve("users")).doesNotExist();
    }

    @Test
    void aReplacementCharacterThatWasTypedIsKept() throws Exception {
        succeed("echo secret | bin/rotamq passwd users jos\uFFFD --cost 1");

        assertThat(Files.readString(directory.resolve("users"))).startsWith("jos\uFFFD:");
    }

    @Test
    void aLargeYoungGenerationIsAccepted() throws Exception {
        String options = "-XX:+UseG1GC -XX:+UnlockExperimentalVMOptions -XX:G1NewSizePercent=30";

        assertThat(succeed("ROTAMQ_JAVA_OPTS='" + options + "' bin/rotamq --version"))
                .startsWith("RotaMQ");
    }

    @ParameterizedTest
    @CsvSource({"-XX:MaxRAM=768m -XX:ActiveProcessorCount=1, G1", "-XX:+UseSerialGC, Serial"})
    void aBrokerRunsOnG1UnlessAnotherCollectorIsNamed(String options, String collector)
            throws Exception {
        assertThat(succeed("ROTAMQ_JAVA_OPTS='" + options + " -Xlog:gc' bin/rotamq start --help"))
                .contains("Using " + collector);
    }

    @Test
    void storesBackupsAndKeysArePrivateWhateverTheUmask() throws Exception {
        String script =
                """
                umask 000
                mkdir -p files/existing; cd files
                ../bin/rotamq cert init -o keys/devices >/dev/null 2>&1
                ../bin/rotamq start --data existing --set storage.reserve=0 --set admin.port=%1$d \
                    --set mqtt.port=0 --set websocket.port=0 >../log 2>&1 &
                broker=$!; trap 'kill $broker; wait' EXIT
                until grep -qs ready: ../log; do kill -0 $broker; sleep 0.1; done
                ../bin/rotamq backup "$PWD/backups/monday" --admin 127.0.0.1:%1$d >/dev/null
                ../bin/rotamq restore backups/monday --data restored >/dev/null
                ls -d existing/store/db backups/monday/db restored/store/db >/dev/null
                find * -perm /077 -printf '%%m %%p\n'
                """
                        .formatted(FreePort.take());

        assertThat(succeed(script).lines())
                .containsExactly("777 existing", "644 keys/devices/client-ca.pem");
    }

    @Test
    void aJobKeepsTheCallersUmask() throws Exception {
        try (TestBroker broker = TestBroker.start()) {
            String script =
                    """
                    umask 002
                    bin/rotamq work '$share/pool/jobs' --broker 127.0.0.1:%1$d \
                        -- sh -c 'umask >seen.new; mv seen.new seen' >log 2>&1 &
                    runner=$!; trap 'kill $runner; wait' EXIT
                    until [[ -e seen ]]; do
                        kill -0 $runner; mosquitto_pub -h 127.0.0.1 -p %1$d -t jobs -n; sleep 0.2
                    done
                    cat seen
                    """
                            .formatted(broker.port());

            assertThat(succeed(script)).isEqualTo("0002\n");
        }
    }

    private String succeed(String command) throws Exception {
        Shell result = run(command);
        assertThat(result.status()).as(result.output()).isZero();
        return result.output();
    }

    private Shell run(String command) throws Exception {
        return Shell.run(
                directory,
                "export ROTAMQ_JAVA_HOME='%s' ROTAMQ_JAVA_OPTS='%s'; %s"
                        .formatted(
                                System.getProperty("java.home"),
                                "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
                                        + " -XX:CompileThresholdScaling=3",
                                command));
    }
}
