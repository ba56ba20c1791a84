package io.rotamq.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.testkit.Await;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.TestBroker;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Metrics per group, and latency histograms, as Prometheus scrapes them. */
class GroupMetricsTest {
    private static final String GROUP = "$share/g/jobs";
    private static final String BACKLOG = "rotamq_share_group_backlog_messages";

    @AutoClose private final TestBroker broker = TestBroker.administered();

    @Test
    void reportsBacklogAndWindows() {
        worker("a");
        publish(5);
        expect("backlog_messages", 3);
        expect("connected_members", 1);
        expect("window_size", 2);
        expect("window_used", 2);
    }

    @Test
    void countersIncludeMembersThatDied() {
        RawClient first = worker("a");
        publish(2);
        first.receive();
        first.ping();
        RawClient second = worker("b");
        first.reset();
        second.receive();
        expect("connected_members", 1);
        expect("delivered_total", 3);
        expect("acknowledged_total", 2);
        expect("redispatched_total", 1);
    }

    @Test
    void countsAnAcknowledgementThatFollowsUnsubscribe() {
        RawClient first = worker("a");
        publish(1);
        Received delivery = first.delivery();
        worker("b");
        first.unsubscribe(GROUP);
        first.acknowledge(delivery);
        expect("acknowledged_total", 1);
    }

    @Test
    void atTheLimitOnlyAGroupWithABacklogDisplacesAnother() throws IOException {
        for (int client = 0; client < 10; client++) {
            SubscribePacket subscribe = SubscribePacket.id(1);
            for (int i = 0; i < 100; i++) {
                subscribe = subscribe.filter("$share/idle/" + client + "/" + i, 1);
            }
            broker.v5().subscribe(subscribe);
        }
        List<String> before = Scrape.of(broker).series(BACKLOG);
        worker("a");
        assertThat(Scrape.of(broker).series(BACKLOG)).isEqualTo(before);
        publish(3);
        expect("backlog_messages", 1);
        assertThat(Scrape.of(broker).series(BACKLOG)).hasSize(1_000);
        assertThat(broker.admin().metric("rotamq_share_groups_omitted")).isOne();
    }

    @Test
    void longAndQuotedNamesGiveShortDistinctLabels() throws IOException {
        String prefix = "$share/a\"}\\/" + "😀".repeat(230);
        broker.v5().subscribe(prefix + "1", 1);
        broker.v5().subscribe(prefix + "2", 1);
        assertThat(Scrape.of(broker).series(BACKLOG))
                .hasSize(2)
                .doesNotHaveDuplicates()
                .allSatisfy(line ->
                        assertThat(line)
                                .contains("\"" + "😀".repeat(200) + "~", "share=\"a\\\"}\\\\\""));
    }

    @Test
    void histogramsAreCumulativeAndInSeconds() {
        RawClient worker = worker("a");
        publish(1);
        Received delivery = worker.delivery();
        Await.elapsed(Duration.ofMillis(100));
        worker.acknowledge(delivery);
        worker.ping();
        String name = "rotamq_ack_latency_seconds";
        assertThat(broker.admin().metric(name + "_bucket{le=\"0.032\"}")).isZero();
        assertThat(broker.admin().metric(name + "_bucket{le=\"65.536\"}")).isOne();
        assertThat(broker.admin().metric(name + "_sum")).isBetween(0.05, 65.0);
    }

    private RawClient worker(String id) {
        RawClient worker = broker.client(ConnectPacket.v5(id).with(Property.RECEIVE_MAXIMUM, 2));
        worker.subscribe(GROUP, 1);
        return worker;
    }

    private void publish(int count) {
        RawClient publisher = broker.v5();
        for (int i = 0; i < count; i++) {
            publisher.publish("jobs", "job " + i, 1);
        }
    }

    private void expect(String metric, double value) {
        String series = "rotamq_share_group_" + metric + "{filter=\"jobs\",share=\"g\"}";
        await().pollDelay(Duration.ZERO)
                .untilAsserted(() ->
                        assertThat(broker.admin().metric(series)).as(metric).isEqualTo(value));
    }
}
