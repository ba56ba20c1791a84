package io.rotamq.bridges;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An outage that outlasts the room for a bridge's queue. */
class FullBridgeQueueIT {
    @Test
    void refusesPublishesAndKeepsItsQueue(@TempDir Path directory) throws Exception {
        try (Site site =
                new Site(
                        directory,
                        Site.bridge(FreePort.take(), "{pattern: up}"),
                        "limits.memory=4MiB",
                        "storage.queues.max-bytes=4MiB")) {
            site.awaitText("/problem", "nothing listens at this address");
            RawClient publisher = site.client();
            PublishPacket large = PublishPacket.of("up", "").payload(new byte[20_000]).qos(1, 1);

            int accepted = 0;
            while (publisher.publish(large).code() != 0x97) {
                assertThat(++accepted).isLessThan(500);
            }

            assertThat(accepted).isGreaterThan(200);
            site.await("/queue/messages", accepted);
            assertThat(site.dropped(DropReason.QUEUE_FULL)).isZero();
        }
    }
}
