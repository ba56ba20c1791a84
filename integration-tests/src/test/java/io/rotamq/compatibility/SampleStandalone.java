package io.rotamq.compatibility;

import io.rotamq.testkit.CliProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A standalone broker with {@link SampleRows} and {@link SampleBridge}. Some of their state cannot
 * be made to last, so it is opened under a clock that shows an hour after the recording.
 */
final class SampleStandalone {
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
        RecordingClock.save(directory);
        return List.of("data", "backup", RecordingClock.FILE, SampleBridge.CLIENT_ID);
    }

    static void assertWhole(Path directory, String data) throws IOException {
        try (SampleBridge bridge = new SampleBridge(directory);
                CliProcess process =
                        start(directory, bridge, RecordingClock.wrapper(directory), data)) {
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
