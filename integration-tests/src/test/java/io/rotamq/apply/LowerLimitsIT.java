package io.rotamq.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What {@code apply} and {@code streams update} say before a lower limit removes jobs. */
class LowerLimitsIT extends ApplyingBroker {
    private static final String FILE =
            """
            groups: [{name: pool, filter: jobs/#, stream: jobs, type: shared}]
            streams: [{name: jobs, topics: [jobs/#], key: topic, partitions: %d, retention: {%s}}]
            """;

    private JsonNode losses(String stream, String retention) {
        return api.call(
                        "PATCH",
                        "/streams/" + stream,
                        "{'dry-run': true, 'retention': {%s}}".formatted(retention))
                .path("losses");
    }

    @Test
    void applyRefusesALimitThatDropsUnfinishedJobsAndCountsThem() throws IOException {
        output(apply(FILE.formatted(4, "max-messages: 1000")));
        publish("jobs", 500);
        String lower = apply(FILE.formatted(4, "max-messages: 100"));

        for (String flags : new String[] {"", " --dry-run"}) {
            Cli refused = rotamq(lower + flags);
            assertThat(refused.status()).isOne();
            assertThat(refused.err())
                    .contains(
                            "nothing was changed",
                            "remove 400 unfinished jobs of group pool",
                            "--discard");
        }
        assertThat(output(lower + " --dry-run --discard"))
                .contains("  gives up 400 unfinished jobs of group pool\n");
        assertThat(output("export")).contains("max-messages: 1000");

        output(lower + " --discard");
        api.awaitValue("/group?share=pool", "/waiting/messages", 100);
        assertThat(output(lower)).isEqualTo(NOTHING);
    }

    @Test
    void aLimitRemovesFinishedJobsFirstAndCountsThem() throws IOException {
        output(apply(FILE.formatted(1, "max-age: 7d")));
        publish("jobs", 30);
        api.call("POST", "/group/seek?share=pool", "{'to': 20}");

        String lower = apply(FILE.formatted(1, "max-age: 1d, max-messages: 10, max-bytes: 1MiB"));
        assertThat(rotamq(lower).err()).contains("20 finished jobs").doesNotContain("unfinished");
        output(lower + " --discard");

        api.awaitValue("/streams/jobs", "/messages", 10);
        assertThat(backlog("pool")).isEqualTo(10);
    }

    @Test
    void countsWhatALimitOnBytesThenRemoves() throws IOException {
        output(apply(FILE.formatted(1, "")));
        publish("jobs", 60);

        JsonNode loss = losses("jobs", "'max-bytes': '4KiB'").path(0);
        output(apply(FILE.formatted(1, "max-bytes: 4KiB")) + " --discard");

        assertThat(loss.path("exact").asBoolean()).isTrue();
        assertThat(loss.path("count").asInt()).isBetween(1, 59);
        api.awaitValue("/group?share=pool", "/waiting/messages", 60 - loss.path("count").asInt());
    }

    @Test
    void countsWhatALimitOnAgeRemovesForEachGroupWithoutJobsFinishedOutOfOrder()
            throws IOException {
        output(apply(FILE.formatted(1, "")));
        output("groups create other jobs/# --stream jobs --type shared");
        publish("jobs", 5);
        api.worker("slow", "$share/pool/jobs/#").delivery();
        api.worker("quick", "$share/pool/jobs/#").receive();

        ApiBroker.eventually(() ->
                assertThat(losses("jobs", "'max-age': '1s'").findValuesAsString("text"))
                        .containsExactly(
                                "4 unfinished jobs of group pool",
                                "5 unfinished jobs of group other"));
        assertThat(rotamq(apply(FILE.formatted(1, "max-age: 1s"))).status()).isOne();
    }

    @Test
    void countsTheLaterJobsOfAChangingGroupWhoseNewStreamWillGetTheLimit() {
        output("groups create pool jobs/#");
        publish("jobs", 2);
        output("groups set pool --partitions 2");
        publish("jobs", 8);

        assertThat(losses("pool", "'max-messages': 5").findValuesAsString("text"))
                .containsExactly("3 later jobs of group pool");
    }

    @Test
    void countsDeadLettersAndTheMessagesOfStreamsWithoutAGroup() {
        output("groups create pool jobs/# --dead-letter-topic dead/0");
        output("streams create waiting --topics dead/# --until-acknowledged");
        output("streams create archive --topics dead/#");
        for (int i = 0; i < 3; i++) {
            publish("dead", 1);
        }

        assertThat(losses("pool-dead", "'max-messages': 1").findValuesAsString("text"))
                .containsExactly("about 2 dead letters");
        assertThat(losses("waiting", "'max-messages': 1").findValuesAsString("text"))
                .containsExactly("2 unfinished jobs");
        assertThat(losses("archive", "'max-messages': 1").findValuesAsString("text"))
                .containsExactly("2 messages");
    }

    @Test
    void applyRefusesToMoveAPlainGroupIntoAStreamThatIsTooSmallForItsBacklog() throws IOException {
        api.worker("w", "$share/pool/jobs/#").leave();
        publish("jobs", 7);
        api.awaitValue("/group?share=pool", "/waiting/messages", 7);

        assertThat(rotamq(apply(FILE.formatted(1, "max-messages: 4"))).err())
                .contains(
                        "the backlog of group pool is about 3 jobs over the limits of stream jobs");

        output(apply(FILE.formatted(1, "max-messages: 7")));
        api.awaitValue("/streams/jobs", "/messages", 7);
    }

    @Test
    void streamsUpdateWarnsWithTheCountAndItsDryRunChangesNothing() {
        output("groups create pool jobs/#");
        publish("jobs", 12);

        assertThat(rotamq("streams update pool --max-messages 10 --dry-run").err())
                .contains("would give up 2 unfinished jobs of group pool");
        assertThat(api.get("/streams/pool").at("/retention/max-messages").asInt()).isZero();

        assertThat(rotamq("streams update pool --max-messages 10").err())
                .contains("2 unfinished jobs", "--discard");
        Cli done = rotamq("streams update pool --max-messages 10 --discard");
        assertThat(done.status()).isZero();
        assertThat(done.err()).contains("stream pool give up 2 unfinished jobs of group pool");
        api.awaitValue("/group?share=pool", "/waiting/messages", 10);
    }
}
