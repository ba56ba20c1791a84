package io.rotamq.access;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.config.Assignment;
import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.settings.Configuration;
import io.rotamq.server.Broker;
import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.RawClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A durable broker with the users north, south and admin. Only admin is always allowed all. */
final class SecuredBroker implements AutoCloseable {
    static final String PASSWORD = "secret";

    private final Path directory;
    private final List<RawClient> clients = new ArrayList<>();
    private final List<Assignment> settings;
    private Broker broker;

    /** The ACL is a comma-separated list of YAML flow mappings. */
    SecuredBroker(Path directory, String acl, String... settings) throws Exception {
        this.settings = Stream.of(settings).map(Assignment::set).toList();
        this.directory = directory;
        for (String user : List.of("north", "south", "admin")) {
            UsersFile.set(users(), user, PASSWORD.getBytes(UTF_8), 1);
        }
        broker = Broker.start(configuration(acl));
    }

    Path users() {
        return directory.resolve("users");
    }

    void deleteUser(String name) throws IOException {
        Files.write(
                users(),
                Files.readAllLines(users()).stream()
                        .filter(line -> !line.startsWith(name + ":"))
                        .toList());
    }

    void reload(String acl) throws Exception {
        broker.reload(configuration(acl));
    }

    void restart(String acl) throws Exception {
        close();
        broker = Broker.start(configuration(acl));
    }

    int port() {
        return broker.endpoints().getFirst().port();
    }

    RawClient open() {
        clients.add(RawClient.connect(port()));
        return clients.getLast();
    }

    RawClient client(String user, ConnectPacket connect) {
        RawClient client = open();
        client.connect(connect.credentials(user, PASSWORD));
        return client;
    }

    RawClient admin() {
        return client("admin", ConnectPacket.v5("admin" + clients.size()));
    }

    private Configuration configuration(String acl) throws Exception {
        String yaml =
                """
                mqtt: {port: 0}
                websocket: {port: 0}
                admin: {enabled: false}
                node: {shards: 2, data: data}
                storage: {enabled: true, sync: os, reserve: 0}
                sharing:
                  rules: [{share: kept, offline-members: keep}]
                security:
                  users-file: users
                  acl: [{user: admin, topic: "#"}, {topic: "canary/#"}, %s]
                """
                        .formatted(acl);
        Path file = Files.writeString(directory.resolve("rotamq.yaml"), yaml);
        return ConfigurationReader.read(file, Map.of(), settings).configuration();
    }

    @Override
    public void close() {
        clients.forEach(RawClient::close);
        broker.stop();
    }
}
