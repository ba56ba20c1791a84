package io.rotamq.durability;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.Admin;
import io.rotamq.testkit.Await;
import io.rotamq.testkit.BrokerProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Redispatch with kills: the owner of all messages of a publisher, under {@code keep}, holds five
 * of QoS 1 and five of QoS 2 unacknowledged, ten more wait for it, and its session ends in each of
 * the ways in which it can. (By hash, for a kill makes {@code sticky} forget.) The other member
 * gets fifteen, the QoS 2 exchanges under way go to nobody, and the session is not there again,
 * however often the broker is killed.
 */
class KilledSessionsIT {
    private static final String GROUP = "$share/g/jobs";
    private static final Duration QUIET = Duration.ofMillis(500);
    private static final String[] SETTINGS = {
        "sharing.default-strategy=hash_clientid",
        "sharing.offline-members=keep",
        BrokerProcess.ADMINISTERED
    };

    private static final ConnectPacket OTHER = ConnectPacket.v5("other").lasting(3_600);

    @TempDir Path data;
    private final List<RawClient> clients = new ArrayList<>();
    private BrokerProcess broker;
    private Admin admin;

    @AfterEach
    void stop() {
        clients.forEach(RawClient::close);
        admin.close();
        broker.close();
    }

    @Test
    @Tag("full") // four starts; CrashIT also kills the broker after a clean start
    void aCleanStartEndsIt() throws IOException {
        prepare(3_600);
        restart();
        connect(ConnectPacket.v5("owner"));
        restart();

        theOtherGetsWhatTheOwnerLeft();
    }

    @Test
    @Tag("full") // SharingRestartIT has this ending with a graceful stop
    void aDisconnectWithExpiryZeroEndsIt() throws IOException {
        prepare(3_600);
        restart();
        RawClient owner = connect(owner(3_600));
        owner.send(AckPacket.disconnect().with(Property.SESSION_EXPIRY, 0));
        owner.readUntilClosed(RawClient.PATIENCE);
        // It has no answer; that the session is gone is only certain when this is acknowledged.
        connect(ConnectPacket.v5("owner"));
        restart();

        theOtherGetsWhatTheOwnerLeft();
    }

    @Test
    @Tag("full") // SharingRestartIT has this ending with a graceful stop
    void anOperatorEndsIt() throws IOException {
        prepare(3_600);
        restart();
        assertThat(broker.kick("owner")).isTrue();
        Awaitility.await().until(() -> sessions() == 1);
        committed();
        restart();

        theOtherGetsWhatTheOwnerLeft();
    }

    @Test
    @Tag("full") // long waits; SharingRestartIT covers this without --full
    void itExpiresWhileTheBrokerIsDown() throws IOException {
        prepare(2);
        restart(); // its client was there until the kill: from now on it is away
        committed();
        broker.kill();
        Await.elapsed(Duration.ofMillis(2_200));
        start();
        restart();

        theOtherGetsWhatTheOwnerLeft();
    }

    @Test
    @Tag("full") // SharingRestartIT has this ending with a graceful stop
    void itExpiresWhileTheBrokerRuns() throws IOException {
        prepare(2);
        restart();
        Awaitility.await().until(() -> sessions() == 1);
        restart();

        theOtherGetsWhatTheOwnerLeft();
    }

    /** The time does not start over with each start. */
    @Test
    @Tag("full") // long waits; ExpiryRestartIT covers this without --full
    void timeCountsOverSeveralKills() throws IOException {
        start();
        connect(owner(4)).leave();
        committed();
        long away = System.nanoTime();
        while (System.nanoTime() - away < 4_200_000_000L) {
            restart();
        }
        // On a busy machine a little late, but sooner than if it had begun with the last start.
        Awaitility.await().atMost(Duration.ofSeconds(3)).until(() -> sessions() == 0);
    }

    /** Which one that is may change with a kill; their order may not. */
    @Test
    void whatWaitsOfOnePublisherGoesToOneMemberOfAStickyGroup() throws IOException {
        String sticky = "sharing.default-strategy=sticky";
        start(sticky);
        ConnectPacket narrow = ConnectPacket.v5("owner").lasting(3_600);
        RawClient owner = connect(narrow.with(Property.RECEIVE_MAXIMUM, 1));
        owner.subscribe(GROUP, 1);
        RawClient publisher = connect(ConnectPacket.v5("publisher"));
        publisher.publish("jobs", "0", 1);
        connect(OTHER).subscribe(GROUP, 1);
        for (int i = 1; i < 21; i++) {
            publisher.publish("jobs", Integer.toString(i), 1);
        }
        restart(sticky);
        List<String> others = drain(connect(OTHER));
        List<String> owners = drain(connect(narrow));

        List<String> waited = IntStream.range(1, 21).mapToObj(Integer::toString).toList();
        owners.remove("0");
        assertThat(others.isEmpty() ? owners : others).isEqualTo(waited);
        assertThat(others.isEmpty() || owners.isEmpty()).isTrue();
    }

    private void prepare(long expiry) throws IOException {
        start();
        RawClient owner = connect(owner(expiry));
        owner.subscribe(GROUP, 2);
        connect(OTHER).subscribe(GROUP, 2);
        RawClient publisher = publisherFor(owner);
        for (int i = 0; i < 20; i++) {
            publisher.publish("jobs", Integer.toString(i), i % 10 < 5 ? 1 : 2);
        }
        IntStream.range(0, 10).forEach(i -> owner.delivery());
    }

    /** One whose messages go to that member. */
    private RawClient publisherFor(RawClient member) {
        while (true) {
            RawClient publisher = connect(ConnectPacket.v5(Fresh.id()));
            publisher.publish("jobs", "probe", 0);
            publisher.ping();
            if (member.poll(QUIET) != null) {
                return publisher;
            }
        }
    }

    private void theOtherGetsWhatTheOwnerLeft() throws IOException {
        List<String> expected =
                IntStream.concat(IntStream.range(0, 5), IntStream.range(10, 20))
                        .mapToObj(Integer::toString)
                        .toList();
        assertThat(drain(connect(OTHER))).isEqualTo(expected);
        restart();
        assertThat(isThere(owner(3_600))).isFalse();
        assertThat(drain(connect(OTHER))).doesNotContain("5", "6", "7", "8", "9");
    }

    private static List<String> drain(RawClient client) {
        List<String> texts = new ArrayList<>();
        for (Received next; (next = client.poll(QUIET)) != null; ) {
            client.acknowledge(next);
            texts.add(next.text());
        }
        return texts;
    }

    private static ConnectPacket owner(long expiry) {
        return ConnectPacket.v5("owner").lasting(expiry).with(Property.RECEIVE_MAXIMUM, 10);
    }

    private boolean isThere(ConnectPacket session) {
        try (RawClient client = RawClient.connect(broker.port())) {
            return client.connect(session).sessionPresent();
        }
    }

    private RawClient connect(ConnectPacket packet) {
        RawClient client = RawClient.connect(broker.port());
        clients.add(client);
        client.connect(packet);
        return client;
    }

    private int sessions() {
        return (int) admin.metric("rotamq_sessions");
    }

    /** What the broker handed to the store before is on the disk: something later is. */
    private void committed() {
        connect(ConnectPacket.v5("witness").lasting(1)).leave();
    }

    /** These settings win. */
    private void start(String... settings) throws IOException {
        broker =
                BrokerProcess.start(
                        data,
                        Stream.concat(Stream.of(SETTINGS), Stream.of(settings))
                                .toArray(String[]::new));
        admin = broker.admin();
    }

    private void restart(String... settings) throws IOException {
        broker.kill();
        stop();
        start(settings);
    }
}
