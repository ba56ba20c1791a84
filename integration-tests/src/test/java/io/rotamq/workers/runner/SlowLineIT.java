package io.rotamq.workers.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.cluster.SlowRelay;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Fresh;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.TestBroker;
import io.rotamq.testkit.process.Commands;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** A job or a reply that takes longer than the runner's timeouts still gets through. */
@Execution(ExecutionMode.CONCURRENT)
class SlowLineIT {
    private static final int SIZE = 200_000;

    @AutoClose private static final TestBroker broker = TestBroker.start();

    private final String topic = Fresh.topic();
    private final String filter = "$share/pool/" + topic;

    private RunningWork work(SlowRelay line, Object... more) {
        return new RunningWork(
                Commands.of(filter, "--broker=" + line.address(), "--reply=#", Commands.of(more)));
    }

    /** Publishes a job, and returns the client that gets its reply. */
    private RawClient request(int bytes) {
        RawClient client = broker.v5();
        client.subscribe(topic + "/reply", 1);
        client.publish(
                PublishPacket.of(topic, "x".repeat(bytes))
                        .qos(1, 100)
                        .with(Property.RESPONSE_TOPIC, topic + "/reply"));
        return client;
    }

    private static String reply(RawClient requester) {
        return requester.read(Duration.ofSeconds(90)).text().strip();
    }

    @Test
    void aJobThatTakesSeveralKeepAlivesArrives() throws IOException {
        try (var line = new SlowRelay(broker.port(), SIZE / 5);
                var work = work(line, "--keep-alive=2s", "--", "wc", "-c").awaitSubscribed()) {

            assertThat(reply(request(SIZE))).isEqualTo("" + SIZE);
            assertThat(work.log()).doesNotContain("trying again");
        }
    }

    @Test
    void aReplyThatTakesSeveralKeepAlivesArrives() throws IOException {
        try (var line = new SlowRelay(broker.port(), SIZE / 5);
                var work =
                        work(line, "--keep-alive=2s", "--", "printf", "%0" + SIZE + "d", 0)
                                .awaitSubscribed()) {

            assertThat(reply(request(1))).hasSize(SIZE);
            assertThat(work.log()).doesNotContain("trying again");
        }
    }

    @Test
    @Tag("full")
    void aJobOfAResumedSessionMayDelayTheSuback() throws IOException {
        RawClient earlier = broker.client(ConnectPacket.v5(topic).lasting(600));
        earlier.subscribe(filter, 1);
        earlier.leave();
        RawClient requester = request(SIZE);

        try (var line = new SlowRelay(broker.port(), SIZE / 25);
                var work = work(line, "--keep-alive=10s", "--client-id", topic, "--", "wc", "-c")) {

            assertThat(reply(requester)).isEqualTo("" + SIZE);
            assertThat(work.log()).doesNotContain("trying again");
        }
    }
}
