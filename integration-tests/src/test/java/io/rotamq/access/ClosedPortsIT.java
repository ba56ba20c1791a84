package io.rotamq.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker does not start with a port that would let others in by accident. */
class ClosedPortsIT {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    admin.host=0.0.0.0                                               | set admin.tokens-file
                    admin.host=:: security.allow-anonymous=true                      | set admin.tokens-file
                    admin.host=0.0.0.0 security.allow-anonymous=false                | set admin.tokens-file
                    cluster.enabled=true cluster.node=n1 cluster.link.host=0.0.0.0   | cluster.link.plaintext: true
                    mqtt.proxy-protocol=true                                         | security.allow-anonymous: true
                    websocket.proxy-protocol=true                                    | websocket.proxy-protocol: without users
                    """)
    void theStartIsRefusedWithTheRemedy(String settings, String remedy) {
        String all = "mqtt.port=0 websocket.port=0 admin.port=0 " + settings;
        String line = "start --data=" + directory + (" " + all).replace(" ", " --set=");

        Cli start = Cli.run(line.split(" "));

        assertThat(start.status()).isEqualTo(2);
        assertThat(start.err()).contains(remedy);
        assertThat(directory).isEmptyDirectory();
    }
}
