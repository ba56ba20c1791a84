package io.rotamq.server.listener;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client that sees its connection end can rely on the core having handled that. */
@Timeout(60)
class CloseOrderTest {
    private static final String DISCONNECT_WITH_WILL = "e0 01 04";

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theSocketClosesAfterTheSessionHasLostIt(boolean halfClose) throws Exception {
        Socket socket = new Socket();
        CompletableFuture<Boolean> openAtWill = new CompletableFuture<>();
        try (Rig rig = Rig.withAuthorizer(onWill(() -> openAtWill.complete(isOpen(socket))))) {
            socket.connect(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), rig.port("mqtt")));
            RawClient client = rig.closing(RawClient.on(socket));
            client.connect(
                    ConnectPacket.v5("leaves")
                            .lasting(600)
                            .credentials("user", "x")
                            .will(WillMessage.of("gone", "will")));

            if (halfClose) {
                client.finishSending();
            } else {
                client.send(DISCONNECT_WITH_WILL);
            }

            assertThat(openAtWill.get()).isTrue();
            client.expectClosed();
        }
    }

    /** Runs the action on the session's loop, when the session is offline and its will is due. */
    private static Authorizer onWill(Runnable action) {
        return new Authorizer() {
            @Override
            public Decision publish(Identity client, TopicName topic) {
                if (!client.hasConnection()) {
                    action.run();
                }
                return Decision.ALLOWED;
            }

            @Override
            public Decision subscribe(Identity client, TopicFilter filter) {
                return Decision.ALLOWED;
            }

            @Override
            public boolean decidesByName() {
                return true;
            }
        };
    }

    private static boolean isOpen(Socket socket) {
        try {
            socket.setSoTimeout(20);
            return socket.getInputStream().read() >= 0;
        } catch (SocketTimeoutException nothingToRead) {
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
