package io.rotamq.storage.cold;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class S3TimeoutIT {
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void givesUpOnAServerThatNeverAnswers() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
                ObjectStore objects = client(silent.getLocalPort())) {
            assertThatThrownBy(() -> objects.get("a", 0, 1)).isExactlyInstanceOf(IOException.class);
            assertThatThrownBy(() -> objects.put("a", new byte[1]))
                    .isExactlyInstanceOf(IOException.class);
            assertThatThrownBy(() -> objects.delete("a")).isExactlyInstanceOf(IOException.class);
            assertThat(Thread.interrupted())
                    .as("an interrupt would end the maintenance thread")
                    .isFalse();
        }
    }

    private static ObjectStore client(int port) {
        URI endpoint = URI.create("http://127.0.0.1:" + port);
        return new S3ObjectStore(
                new S3ObjectStore.Bucket("streams", "", endpoint, "us-east-1"),
                SeaweedFs.CREDENTIALS,
                Duration.ofMillis(300));
    }
}
