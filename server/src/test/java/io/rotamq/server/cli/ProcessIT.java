package io.rotamq.server.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.process.BrokerLauncher;
import io.rotamq.testkit.process.Commands;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What only a process of its own can show: signals, exit statuses and the two streams. */
@Timeout(60)
class ProcessIT {
    private final List<Process> processes = new ArrayList<>();

    @AfterEach
    void killWhatIsLeft() {
        processes.forEach(Process::destroyForcibly);
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "INT"})
    void stopsInOrderOnASignalAndExitsWithZero(String signal) throws Exception {
        Process process = run("start");
        BufferedReader out = process.inputReader(StandardCharsets.UTF_8);
        assertThat(out.readLine()).startsWith("RotaMQ ").contains(" ready: mqtt 127.0.0.1:40001");

        new ProcessBuilder("kill", "-" + signal, Long.toString(process.pid())).start().waitFor();

        assertThat(process.waitFor()).isZero();
        assertThat(out.readLine()).isNull();
        assertThat(process.errorReader().readAllAsString())
                .containsPattern("(?m)^\\d{4}-\\S+ INFO  StartCommand: No users are configured")
                .containsPattern("INFO {2}StartCommand: Stopped$");
    }

    @Test
    void warnsIfEverybodyMayConnect() throws Exception {
        Process process = run("start", "--set", "security.allow-anonymous=true");
        process.inputReader(StandardCharsets.UTF_8).readLine();
        process.toHandle().destroy();

        assertThat(process.waitFor()).isZero();
        assertThat(process.errorReader().readAllAsString())
                .contains("WARN  StartCommand: Everybody who reaches a listener can connect");
    }

    @Test
    void logsAsJsonWhenAsked() throws Exception {
        Process process = run("start", "--set", "log.format=json");
        process.inputReader(StandardCharsets.UTF_8).readLine();
        process.toHandle().destroy();

        assertThat(process.waitFor()).isZero();
        assertThat(process.errorReader().readAllAsString().lines())
                .isNotEmpty()
                .allMatch(line -> line.startsWith("{\"") && line.endsWith("}"));
    }

    @Test
    void logsNoMoreThanItsLevel() throws Exception {
        Process process = run("start", "--set", "log.level=error");
        process.inputReader(StandardCharsets.UTF_8).readLine();
        process.toHandle().destroy();

        assertThat(process.waitFor()).isZero();
        assertThat(process.errorReader().readAllAsString()).isEmpty();
    }

    @Test
    void exitsWithTheStatusOfAFailedStart() throws Exception {
        Process failed = run("start", "--set", "mqtt.port=1");
        Process misused = run("start", "--set", "mqtt.port=x");

        assertThat(failed.waitFor()).isEqualTo(1);
        assertThat(failed.errorReader().readAllAsString()).contains("cannot listen on mqtt");
        assertThat(misused.waitFor()).isEqualTo(2);
        assertThat(misused.errorReader().readAllAsString())
                .startsWith("rotamq: --set: mqtt.port: ");
    }

    private Process run(String... arguments) throws IOException {
        // A shell starts background jobs with SIGINT ignored, which the child would inherit.
        BrokerLauncher launcher =
                BrokerLauncher.forTests(FakeBrokerProcess.class)
                        .through(List.of("env", "--default-signal=INT"));
        Process process = Commands.builder(launcher.command(List.of(arguments))).start();
        processes.add(process);
        return process;
    }
}
