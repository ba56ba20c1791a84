package io.rotamq.bridges;

import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.process.Child;
import io.rotamq.testkit.process.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Debian's Mosquitto, which can be started again on its port. */
final class RemoteMosquitto implements AutoCloseable {
    final int port = FreePort.take();

    private final Path directory;
    private final List<RawClient> clients = new ArrayList<>();
    private Child process;

    RemoteMosquitto(Path directory, String... lines) throws IOException {
        this.directory = Files.createDirectories(directory);
        String settings =
                """
                user %s
                allow_anonymous true
                max_queued_messages 0
                set_tcp_nodelay true
                listener %d 127.0.0.1
                %s
                """
                        .formatted(System.getProperty("user.name"), port, String.join("\n", lines));
        Files.writeString(directory.resolve("mosquitto.conf"), settings);
        process = launch();
    }

    private Child launch() throws IOException {
        Path debian = Path.of("/usr/sbin/mosquitto"); // not on the PATH of ordinary users
        Child started =
                new Child(
                        new ProcessBuilder(
                                Files.exists(debian) ? debian.toString() : "mosquitto",
                                "-c",
                                directory.resolve("mosquitto.conf").toString()),
                        directory.resolve(Fresh.id() + ".log"));
        started.awaitOutput(" running");
        return started;
    }

    void start() throws IOException {
        process = launch();
    }

    /** SIGTERM, at which it saves its state if it has persistence. */
    void stop() {
        process.stop();
    }

    void kill() {
        process.kill();
    }

    RawClient client(ConnectPacket connect) {
        RawClient client = RawClient.connect(port);
        clients.add(client);
        client.connect(connect);
        return client;
    }

    RawClient client() {
        return client(ConnectPacket.v5(Fresh.id()));
    }

    /** With Retain As Published. */
    RawClient subscriber(String filter) {
        RawClient client = client();
        client.subscribe(filter, SubscribePacket.RETAIN_AS_PUBLISHED | 1);
        return client;
    }

    @Override
    public void close() {
        clients.forEach(RawClient::close);
        kill();
    }
}
