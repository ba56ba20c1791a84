package io.rotamq.server.listener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.Node;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.CoreSettings;
import io.rotamq.core.port.Ports;
import io.rotamq.mqtt.codec.DecoderLimits;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Type;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Connections that end while their password check is queued. */
@Timeout(60)
class PasswordQueueTest {
    private record Check(BooleanSupplier wanted, Runnable done) {}

    private final BlockingQueue<Check> queue = new LinkedBlockingQueue<>();

    @Test
    void skipsAClientThatGaveUpButServesOneThatPublishedAndLeft() throws Exception {
        EventLoops loops = EventLoops.create(1);
        // The clock stands still, so the CONNECT timeout closes nothing.
        Ports ports = new Ports(() -> 0, loops, Authenticator.ACCEPT_ALL, Authorizer.ALLOW_ALL);
        loops.start(
                new Node(CoreSettings.defaults(1), ports, 1),
                (_, wanted, done) -> queue.add(new Check(wanted, done)));
        TransportLimits limits =
                new TransportLimits(
                        10, 65_536, Duration.ofSeconds(1), new DecoderLimits(1_024, 1_024, 0));
        Endpoints endpoints =
                Endpoints.bind(
                        List.of(new Endpoint("mqtt", "127.0.0.1", 0, false, null)),
                        null,
                        limits,
                        loops);
        int port = endpoints.bound().getFirst().port();
        try (RawClient sensor = RawClient.connect(port);
                RawClient impatient = RawClient.connect(port)) {
            sensor.send(ConnectPacket.v5("sensor"), PublishPacket.of("t", "x").qos(1, 1))
                    .finishSending();
            Check ofSensor = queue.take();
            impatient.send(ConnectPacket.v5("impatient")).finishSending();
            Check ofImpatient = queue.take();

            await().atMost(RawClient.PATIENCE).until(() -> !ofImpatient.wanted().getAsBoolean());

            assertThat(ofSensor.wanted().getAsBoolean()).isTrue();
            ofSensor.done().run();
            sensor.expect(Type.CONNACK);
            sensor.expect(Type.PUBACK, 1);
        } finally {
            endpoints.stopAccepting();
            loops.stop(Duration.ofSeconds(5));
        }
    }
}
