package io.rotamq.compatibility;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.Type;
import io.rotamq.testkit.WillMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Has the build on the class path write one of each kind of persistent state, which {@link
 * SampleStateReader} reads back. Nothing in it expires for a century.
 */
final class SampleState {
    static final long CENTURY = 100L * 365 * 24 * 3_600;
    static final int OPEN_PUBLISH_ID = 77;
    static final String USERS = "--set=security.users-file=users";

    /** Names may have colons and letters outside ASCII. */
    static final String USER = "plant:jürgen";

    private final CliProcess broker;
    private final RawClient publisher;

    private SampleState(CliProcess broker) throws IOException {
        this.broker = broker;
        this.publisher = broker.client(login(ConnectPacket.v5("publisher")));
    }

    /** Writes a users file, a backup, and a data directory that has both tables and a WAL. */
    static List<String> write(Path directory) throws Exception {
        writeUsers(directory);
        try (CliProcess broker = CliProcess.broker(directory, List.of(), USERS)) {
            SampleState state = fill(broker);
            backUp(broker, directory.resolve("backup"));
            state.changeAfterBackup();
        }
        return List.of("data", "backup", "users");
    }

    static void writeUsers(Path directory) {
        Cli.output("passwd", directory.resolve("users").toString(), USER);
    }

    static SampleState fill(CliProcess broker) throws IOException {
        SampleState state = new SampleState(broker);
        state.queues();
        state.qos2();
        state.wills();
        state.groups();
        state.retain("retained/kept", "value");
        state.retain("retained/cleared", "value");
        state.retain("retained/cleared", "");
        return state;
    }

    static void backUp(CliProcess broker, Path target) throws IOException {
        Cli.output("backup", target.toString(), "--admin", broker.adminUrl());
    }

    void changeAfterBackup() {
        retain("retained/after-backup", "value");
    }

    static ConnectPacket login(ConnectPacket connect) {
        return connect.credentials(USER, Cli.PASSWORD);
    }

    static ConnectPacket persistent(String clientId) {
        return login(ConnectPacket.v5(clientId).lasting(CENTURY));
    }

    private void queues() throws IOException {
        RawClient v5 = broker.client(persistent("v5"));
        v5.subscribe(
                SubscribePacket.id(1)
                        .filter("queue/+", 2 | SubscribePacket.NO_LOCAL)
                        .identifier(42));
        RawClient v3 = broker.client(login(ConnectPacket.v4("v3").resume()));
        v3.subscribe("queue/#", 1);
        v3.leave();
        publisher.publish("queue/a", "in flight", 1);
        v5.delivery();
        v5.leave();
        publisher.publish(
                PublishPacket.of("queue/b", "queued")
                        .qos(2, 1)
                        .with(Property.MESSAGE_EXPIRY, CENTURY)
                        .with(Property.CONTENT_TYPE, "text/plain")
                        .user("k", "v"));
    }

    private void qos2() throws IOException {
        RawClient receiver = broker.client(persistent("receiver"));
        receiver.subscribe("once", 2);
        publisher.publish("once", "released", 2);
        receiver.send(AckPacket.pubrec(receiver.delivery().packetId())).expect(Type.PUBREL, 1);
        broker.client(persistent("sender"))
                .send(PublishPacket.of("once", "open").qos(2, OPEN_PUBLISH_ID))
                .expect(Type.PUBREC);
        receiver.expect(Type.PUBLISH, 2);
    }

    private void wills() throws IOException {
        offline("observer", "will/#");
        broker.client(
                persistent("connected").will(WillMessage.of("will/connected", "lost").qos(1)));
        broker.client(
                        persistent("delayed")
                                .will(WillMessage.of("will/delayed", "lost").qos(1).delay(CENTURY)))
                .close();
    }

    private void groups() throws IOException {
        String admin = "--admin=" + broker.adminUrl();
        Cli.output("groups", "set", "--max-members=7", admin);
        Cli.output(
                "groups",
                "set",
                "--share=keyed",
                "--strategy=key_shared",
                "--key=topic-level:2",
                "--max-bytes=2MiB",
                admin);
        Cli.output("groups", "set", "--share=kept", "--offline-members=keep", admin);
        for (String share : List.of("pool", "keyed", "kept")) {
            offline(share, "$share/" + share + "/jobs/#");
        }
        RawClient busy = broker.client(persistent("busy").with(Property.RECEIVE_MAXIMUM, 1));
        busy.subscribe("$share/busy/jobs/#", 1);
        List.of("1", "2", "3").forEach(job -> publisher.publish("jobs/a", job, 1));
        busy.delivery();
    }

    private void retain(String topic, String payload) {
        publisher.publish(PublishPacket.of(topic, payload).qos(1, 1).retain());
    }

    private void offline(String clientId, String filter) throws IOException {
        RawClient client = broker.client(persistent(clientId));
        client.subscribe(filter, 1);
        client.leave();
    }
}
