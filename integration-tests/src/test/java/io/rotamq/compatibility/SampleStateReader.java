package io.rotamq.compatibility;

import static io.rotamq.compatibility.SampleState.login;
import static io.rotamq.compatibility.SampleState.persistent;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.CliProcess;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.Props;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.Type;
import java.io.IOException;
import java.util.List;

/** Consumes a broker's {@link SampleState} and asserts that nothing is missing or repeated. */
final class SampleStateReader {
    private final CliProcess broker;
    private final RawClient publisher;

    SampleStateReader(CliProcess broker) throws IOException {
        this.broker = broker;
        this.publisher = broker.client(login(ConnectPacket.v5("publisher")));
    }

    void assertWhole(String... retained) throws IOException {
        assertThat(
                        broker.open()
                                .tryConnect(
                                        ConnectPacket.v5("x")
                                                .credentials(SampleState.USER, "wrong"))
                                .code())
                .isEqualTo(0x86);
        assertQueuesAndSubscriptions();
        assertQos2Exchanges();
        assertWills();
        assertBacklogsAndRules();
        RawClient late = broker.client(login(ConnectPacket.v5("late")));
        late.subscribe("retained/#", 1);
        assertThat(late.receive(retained.length))
                .allMatch(each -> each.retain() && each.text().equals("value"))
                .map(Received::topic)
                .containsExactlyInAnyOrder(retained);
        late.expectNothingFrom(publisher);
    }

    private void assertQueuesAndSubscriptions() throws IOException {
        RawClient v5 = resume(persistent("v5"));
        v5.publish("queue/c", "own", 1);
        publisher.publish("queue/c", "new", 1);
        List<Received> received = v5.receive(3);
        assertThat(received)
                .extracting(Received::text, Received::qos, Received::dup)
                .containsExactly(
                        tuple("in flight", 1, true),
                        tuple("queued", 2, false),
                        tuple("new", 1, false));
        assertThat(received).map(Received::identifiers).containsOnly(List.of(42L));
        Props properties = received.get(1).properties();
        assertThat(properties.text(Property.CONTENT_TYPE)).isEqualTo("text/plain");
        assertThat(properties.users()).containsExactly(new Props.Pair("k", "v"));
        assertThat(properties.number(Property.MESSAGE_EXPIRY))
                .isGreaterThan(SampleState.CENTURY / 2);
        assertThat(resume(login(ConnectPacket.v4("v3").resume())).receive(4))
                .map(Received::text)
                .startsWith("in flight", "queued")
                .contains("own", "new");
    }

    private void assertQos2Exchanges() throws IOException {
        RawClient sender = resume(persistent("sender"));
        sender.publish(PublishPacket.of("once", "open").qos(2, SampleState.OPEN_PUBLISH_ID).dup());
        sender.publish("once", "next", 2);
        RawClient receiver = resume(persistent("receiver"));
        receiver.await(Type.PUBREL, 1);
        receiver.send(AckPacket.pubcomp(1));
        assertThat(receiver.receive())
                .extracting(Received::text, Received::packetId, Received::dup)
                .containsExactly("open", 2, true);
        assertThat(receiver.receive().text()).isEqualTo("next");
    }

    private void assertWills() throws IOException {
        RawClient observer = resume(persistent("observer"));
        assertThat(observer.receive().topic()).isEqualTo("will/connected");
        observer.expectNothingFrom(publisher);
        broker.client(login(ConnectPacket.v5("delayed"))); // a clean start ends the session
        assertThat(observer.receive())
                .extracting(Received::topic, Received::text)
                .containsExactly("will/delayed", "lost");
    }

    private void assertBacklogsAndRules() throws IOException {
        assertThat(Cli.output("groups", "rules", "--admin", broker.adminUrl()))
                .containsSubsequence(
                        "kept",
                        "offline-members=keep",
                        "keyed",
                        "strategy=key_shared key=topic-level:2 backlog.max-bytes=2MiB",
                        "max-members=7");
        for (String share : List.of("pool", "keyed", "kept", "busy")) {
            assertThat(resume(persistent(share)).receive(3))
                    .as(share)
                    .map(Received::text)
                    .containsExactly("1", "2", "3");
        }
    }

    private RawClient resume(ConnectPacket connect) throws IOException {
        RawClient client = broker.open();
        assertThat(client.connect(connect).sessionPresent()).as(connect.clientId()).isTrue();
        return client;
    }
}
