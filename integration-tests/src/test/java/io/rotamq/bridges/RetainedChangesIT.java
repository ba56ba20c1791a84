package io.rotamq.bridges;

import static io.rotamq.bridges.Site.bridge;
import static io.rotamq.testkit.ApiBroker.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.port.DropReason;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.WillMessage;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of retained messages at this broker cross, despite outages and restarts. */
class RetainedChangesIT extends RetainedFixture {
    @ParameterizedTest
    @ValueSource(strings = {"out", "both"})
    void changesAndDeletionsAtQos0DuringAnOutageOutlastARestart(String direction) throws Exception {
        connect(direction);
        RawClient near = site.client();
        retain(near, "s/a", "old", 0);
        retain(near, "s/gone", "old", 1);
        awaitOnBothSides(Map.of("s/a", "old", "s/gone", "old"));
        cut();
        retain(near, "s/a", "new", 0);
        retain(near, "s/gone", "", 0);

        site.restart();
        line.refuse(false);

        awaitOnBothSides(Map.of("s/a", "new"));
    }

    @Test
    void aDeletionAtQos0WhileTheBrokerStopsCrossesAfterTheRestart() throws Exception {
        connect("out");
        try (RawClient device = RawClient.connect(site.api().port("mqtt"))) {
            device.connect(
                    ConnectPacket.v5("device").will(WillMessage.of("s/online", "").retain()));
            retain(device, "s/online", "yes", 0);
            awaitOnBothSides(Map.of("s/online", "yes"));

            site.restart();
        }

        awaitOnBothSides(Map.of());
    }

    /** The remote queue also holds each message whose acknowledgement the outage has lost. */
    @ParameterizedTest
    @ValueSource(strings = {"5", "3.1.1"})
    void afterARestartTheRemoteQueueOverwritesOnlyWhatHasNotChangedHere(String protocol)
            throws Exception {
        connect("both", "protocol: " + protocol);
        cut();
        RawClient near = site.client();
        RawClient far = remote.client();
        Stream.of("s/changed", "s/gone", "s/far").forEach(each -> retain(far, each, "far", 1));
        retain(near, "s/changed", "near", 0);
        retain(near, "s/gone", "", 0);

        site.restart();
        line.refuse(false);

        awaitOnBothSides(Map.of("s/changed", "near", "s/far", "far"));
        retain(far, "s/changed", "later", 1);
        retain(far, "s/gone", "later", 1);
        awaitOnBothSides(Map.of("s/changed", "later", "s/gone", "later", "s/far", "far"));
    }

    @Test
    void aCopyThatWasAskedForBeforeAChangeDoesNotOverwriteIt() throws Exception {
        try (ScriptedBroker scripted = new ScriptedBroker()) {
            RawClient near = site.client();
            retain(near, "s/a", "old", 1);
            site.reload(bridge(scripted.port(), "{pattern: 's/#', direction: both}"));
            ScriptedBroker.Peer peer = scripted.next().accept("");
            ScriptedBroker.Frame request = peer.read();
            for (; request.type() != ScriptedBroker.SUBSCRIBE; request = peer.read()) {
                peer.grant(request);
            }
            retain(near, "s/a", "new", 0);
            peer.expectPublish("s/a");

            peer.grant(request);
            peer.send(PublishPacket.of("s/a", "old").retain().encode(5));
            peer.send(PublishPacket.of("s/b", "last").retain().encode(5));

            awaitHere(Map.of("s/a", "new", "s/b", "last"));
        }
    }

    @Test
    void theQueueDoesNotOverwriteALaterChange() throws Exception {
        connect("out");
        cut();
        RawClient near = site.client();
        Series.publishInBulk(near, "s/event", 0, 600);
        retain(near, "s/a", "queued", 1);
        retain(near, "s/gone", "queued", 1);
        retain(near, "s/a", "later", 0);
        retain(near, "s/gone", "", 0);

        line.refuse(false);

        site.await("/queue/messages", 0);
        awaitOnBothSides(Map.of("s/a", "later"));
    }

    @Test
    void aChangeThatWasDroppedForLackOfMemoryCrossesLater() throws Exception {
        connect("out");
        cut();
        RawClient near = site.client();
        for (int i = 0; i < 20; i++) {
            retain(near, "s/a", "x".repeat(500_000), 0);
        }
        retain(near, "s/a", "last", 0);
        eventually(() -> assertThat(site.dropped(DropReason.SLOW_READER)).isPositive());

        line.refuse(false);

        awaitOnBothSides(Map.of("s/a", "last"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void withBothDirectionsTheSideThatHasChangedWins(int qos) throws Exception {
        connect("both");
        RawClient near = site.client();
        RawClient far = remote.client();
        retain(near, "s/far", "old", 1);
        retain(far, "s/near", "old", 1);
        awaitOnBothSides(Map.of("s/far", "old", "s/near", "old"));
        site.await("/queue/messages", 0);
        cut();
        retain(far, "s/far", "new", qos);
        retain(near, "s/near", "new", qos);
        retain(far, "s/both", "far", qos);
        retain(near, "s/both", "near", qos);

        line.refuse(false);

        awaitOnBothSides(Map.of("s/far", "new", "s/near", "new", "s/both", "near"));
    }

    @Test
    void aRemoteBrokerThatKeepsTheSessionButNotTheStateGetsItAgain() throws Exception {
        connect("out");
        retain(site.client(), "s/a", "on", 1);
        awaitOnBothSides(Map.of("s/a", "on"));
        site.await("/queue/messages", 0);
        cut();
        retain(remote.client(), "s/a", "", 1);

        line.refuse(false);

        awaitOnBothSides(Map.of("s/a", "on"));
    }
}
