package io.rotamq.compatibility;

import io.rotamq.server.cli.CliProcess;
import io.rotamq.testkit.process.FakeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A standalone broker with {@link SampleRows} and {@link SampleBridge}. Some of their state cannot
 * be made to last, so it is opened under a clock that shows an hour after the recording.
 */
final class SampleStandalone {
    private static final String RECORDED = "recorded-at";

    private SampleStandalone() {}

    /** Writes a backup, and the data directory of a broker that is killed. */
    static List<String> write(Path directory) throws Exception {
        try (SampleBridge bridge = new SampleBridge(directory);
                CliProcess process = start(directory, bridge, List.of(), "data")) {
            SampleBroker broker = SampleBroker.open(process);
            bridge.fill(broker);
            new SampleRows(broker).fill();
            SampleState.backUp(process, directory.resolve("backup"));
        }
        Files.writeString(directory.resolve(RECORDED), Instant.now().toString());
        return List.of("data", "backup", RECORDED, SampleBridge.CLIENT_ID);
    }

    static void assertWhole(Path directory, String data) throws IOException {
        Instant recorded = Instant.parse(Files.readString(directory.resolve(RECORDED)));
        FakeClock clock = new FakeClock(directory.resolve("clock"));
        clock.set(Duration.between(Instant.now(), recorded).plusHours(1));
        try (SampleBridge bridge = new SampleBridge(directory);
                CliProcess process = start(directory, bridge, clock.wrapper(), data)) {
            SampleBroker broker = SampleBroker.open(process);
            SampleRows rows = new SampleRows(broker);
            rows.assertWhole();
            rows.assertUnexpired();
            bridge.assertWhole(broker);
            SampleBridge.assertDeadLetter(broker);
        }
    }

    private static CliProcess start(
            Path directory, SampleBridge bridge, List<String> wrapper, String data)
            throws IOException {
        Files.writeString(directory.resolve("rotamq.yaml"), bridge.configuration());
        return CliProcess.broker(directory, wrapper, "--config=rotamq.yaml", "--data=" + data);
    }
}
