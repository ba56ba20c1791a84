package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.moquette.broker.Server;
import io.moquette.interception.AbstractInterceptHandler;
import io.moquette.interception.messages.InterceptConnectMessage;
import io.rotamq.cluster.TcpRelay;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.process.FreePort;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A bridge to Moquette, which has neither MQTT 5 nor the bridge bit. */
@Timeout(120)
class MoquetteRemoteIT {

    @Test
    void fallsBackToPlain311AndCarriesBothWaysThroughACutWithoutAnEcho(@TempDir Path directory)
            throws Exception {
        int port = FreePort.take();
        Server moquette = start(port, directory);
        Logins logins = new Logins();
        moquette.addInterceptHandler(logins);
        try (TcpRelay line = TcpRelay.to(port);
                Site site =
                        new Site(
                                directory,
                                bridge(line.port(), "{pattern: 'a/#', direction: both}"));
                RawClient farSubscriber = RawClient.connect(port);
                RawClient far = RawClient.connect(port)) {
            site.await("/connection/protocol", "3.1.1");
            logins.connect(farSubscriber, "subscriber");
            farSubscriber.subscribe("a/up", 1);
            logins.connect(far, "publisher");
            RawClient near = site.subscriber("a/up");
            Series down = new Series(site.subscriber("a/down"));
            Series up = new Series(farSubscriber);

            Series.publish(site.client(), "a/up", 0, 20);
            up.receiveUntil(20).assertNoRepeats();
            far.publish("a/up", "from afar", 1);
            assertThat(near.receive(21))
                    .map(Received::text)
                    .doesNotHaveDuplicates()
                    .endsWith("from afar");
            assertThat(farSubscriber.receive().text()).isEqualTo("from afar");

            line.refuse(true);
            site.await("/state", "connecting");
            eventually(() -> assertThat(moquette.listConnectedClients()).hasSize(2));
            Series.publish(site.client(), "a/up", 20, 100);
            Series.publish(far, "a/down", 0, 100);
            line.refuse(false);
            up.receiveUntil(100);
            down.receiveUntil(100);
        } finally {
            moquette.stopServer();
        }
    }

    private static Server start(int port, Path directory) throws Exception {
        Properties settings = new Properties();
        settings.setProperty("host", "127.0.0.1");
        settings.setProperty("port", Integer.toString(port));
        settings.setProperty("websocket_port", "disabled");
        settings.setProperty("persistence_enabled", "false");
        settings.setProperty("data_path", directory.resolve("moquette").toString());
        // It would otherwise report its start to its makers.
        settings.setProperty("telemetry_enabled", "false");
        Server server = new Server();
        server.startServer(settings);
        return server;
    }

    /**
     * Moquette sends CONNACK before it marks a client as connected, and closes the connection of
     * one that subscribes in between.
     */
    private static final class Logins extends AbstractInterceptHandler {
        private final Set<String> completed = ConcurrentHashMap.newKeySet();

        void connect(RawClient client, String clientId) {
            client.connect(ConnectPacket.v4(clientId));
            eventually(() -> assertThat(completed).contains(clientId));
        }

        @Override
        public String getID() {
            return "logins";
        }

        @Override
        public Class<?>[] getInterceptedMessageTypes() {
            return new Class<?>[] {InterceptConnectMessage.class};
        }

        @Override
        public void onConnect(InterceptConnectMessage message) {
            completed.add(message.getClientID());
        }

        @Override
        public void onSessionLoopError(Throwable error) {
            throw new AssertionError("Moquette failed", error);
        }
    }
}
