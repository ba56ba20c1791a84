package io.rotamq.contract;

import static io.rotamq.contract.TestGroup.await;
import static io.rotamq.contract.TestGroup.jobs;
import static io.rotamq.contract.TestGroup.persistent;
import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.job.retry.ErrorText;
import io.rotamq.testkit.AckPacket;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/** A worker's results, the blame for a lost connection, and dead letters that need no setup. */
@Execution(ExecutionMode.CONCURRENT)
class GivenUpJobsContractIT extends GroupContract {
    private static final Duration QUIET = Duration.ofMillis(300);

    @TestFactory
    List<DynamicTest> aDeadJobIsKeptWithoutSetupAndCanBeRedriven() {
        return forAll(group -> {
            group.createWithoutTopic();
            RawClient member = group.member(1, persistent());
            if (!group.type.isDurable()) {
                group.publish("bare");
                member.send(AckPacket.puback(member.delivery().packetId()).code(0x80));
            }
            group.publish("job");

            say(member, member.delivery(), "dead no such customer");

            group.assertStoredLetters("job rejected 1 no such customer");
            // Another node has listed the letter; this one may learn of it later.
            await().untilAsserted(() ->
                    assertThat(group.view().at("/dead-letters/stream").asString())
                            .isEqualTo("rotamq-dead-letters"));
            await().until(() -> group.view().at("/dead-letters/waiting").asLong(0) == 1);
            group.brokers.call(
                    0,
                    "POST",
                    "/api/v1/group/dead-letters/redrive?share=" + group.name,
                    Map.of("all", true));
            assertThat(member.receive().text()).isEqualTo("job");
            group.assertStoredLetters();
        });
    }

    @TestFactory
    List<DynamicTest> aRetryCountsAnAttemptAndAReturnDoesNot() {
        return forAll(group -> {
            group.createWithoutTopic("max-attempts", 2);
            RawClient member = group.member(1, persistent());
            describe(group, member);
            group.publish("job");

            List<String> attempts = new ArrayList<>();
            for (String result :
                    List.of("return", "return 10ms", "retry 10ms", "return", "retry")) {
                Received job = member.delivery();
                attempts.add(
                        properties(job)
                                .getOrDefault(
                                        group.type.isDurable() ? "attempt" : "rotamq-attempt",
                                        "1"));
                say(member, job, result);
            }

            group.assertStoredLetters("job rejected 2");
            assertThat(attempts).containsExactly("1", "1", "1", "2", "2");
        });
    }

    @TestFactory
    List<DynamicTest> aDisconnectCanReturnAllJobsWithoutCost() {
        return forAll(group -> {
            group.createWithoutTopic("max-attempts", 1);
            ConnectPacket connect = persistent();
            RawClient member = group.member(1, connect);
            group.publish("a", "b");

            for (int i = 0; i < 3; i++) {
                member.delivery();
                member.delivery();
                member.send(AckPacket.disconnect().user("rotamq-settle", "return"));
                member.expectClosed();
                member = group.client(1, connect);
            }

            assertThat(member.receive(2))
                    .extracting(Received::text)
                    .containsExactlyInAnyOrder("a", "b");
            group.assertStoredLetters();
        });
    }

    @TestFactory
    List<DynamicTest> anExplicitDiscardAlsoDiscardsADeadJob() {
        return forEach(
                type -> type == GroupType.PLAIN_KEY_SHARED,
                group -> {
                    group.createWithoutTopic("on-reject", "discard");
                    RawClient member = group.member(1, persistent());
                    group.publish("job");

                    say(member, member.delivery(), "retry");
                    say(member, member.delivery(), "dead");

                    await().until(() -> group.view().at("/dropped/negative_ack").asLong() == 1);
                    group.assertStoredLetters();
                });
    }

    @TestFactory
    List<DynamicTest> aLetterThatNobodySubscribesToIsKept() {
        return forEach(
                type -> type == GroupType.PLAIN_FAILOVER,
                group -> {
                    group.create();
                    RawClient member = group.member(1, persistent());
                    group.publish("job");

                    say(member, member.delivery(), "dead");
                    member.ping();
                    member.unsubscribe(group.subscription());

                    await().ignoreExceptions()
                            .until(() -> group.view().at("/dead-letters/waiting").asLong() == 1);
                    group.assertStoredLetters("job rejected 1");
                });
    }

    @TestFactory
    List<DynamicTest> subackDescribesTheGroupOnRequest() {
        return forAll(group -> {
            group.createWithoutTopic("max-attempts", 7);

            Map<String, String> described = describe(group, group.client(1, persistent()));

            assertThat(described)
                    .containsEntry("rotamq-results", "dead retry return")
                    .containsEntry("group-kind", group.type.isDurable() ? "durable" : "plain")
                    .containsEntry("group-type", group.type.strategy())
                    .containsEntry("group-max-attempts", "7");
            assertThat(described.get("group-affinity"))
                    .isEqualTo(
                            switch (group.type) {
                                case DURABLE_KEY_SHARED -> "hash";
                                case DURABLE_NO_AFFINITY -> "none";
                                default -> null;
                            });
            assertThat(described.get("group-order"))
                    .matches(
                            group.type.isKeyShared()
                                    ? "key"
                                    : group.type.letsOthersOvertake()
                                            ? "none"
                                            : "all|partition|topic|publisher");
        });
    }

    @TestFactory
    List<DynamicTest> onlyTheJobThatKillsAConcurrentWorkerIsGivenUp() {
        return forAll(group -> {
            group.createWithoutTopic("max-attempts", 3, "max-retry-delay", "10ms");
            ConnectPacket connect = persistent().with(Property.RECEIVE_MAXIMUM, 4);
            RawClient member = group.member(1, connect);
            List<String> all = new ArrayList<>(jobs("good", 7));
            all.add(2, "bad");
            group.publish(all);

            List<String> done = new ArrayList<>();
            await().until(() -> group.view().path("in-flight").asInt() == 4);
            long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
            while (System.nanoTime() - end < 0 && !isFinished(group)) {
                // The bad job kills the worker before any job beside it has ended.
                List<Received> running = takeAll(member);
                if (running.stream().anyMatch(job -> job.text().equals("bad"))) {
                    member.ping(); // the broker has read the earlier acknowledgements
                    member.reset();
                    member = group.client(1, connect);
                } else {
                    running.forEach(member::acknowledge);
                    running.forEach(job -> done.add(job.text()));
                }
            }

            group.assertStoredLetters("bad disconnected 3 " + ErrorText.CONNECTION_LOST);
            assertThat(done).containsExactlyInAnyOrderElementsOf(jobs("good", 7));
        });
    }

    private static boolean isFinished(TestGroup group) {
        JsonNode view = group.view();
        return view.at("/dead-letters/waiting").asLong(0) > 0
                && view.at("/waiting/messages").asLong() + view.path("in-flight").asLong() == 0;
    }

    private static List<Received> takeAll(RawClient member) {
        List<Received> jobs = new ArrayList<>();
        for (Received job = member.poll(QUIET); job != null; job = member.poll(QUIET)) {
            jobs.add(job);
        }
        return jobs;
    }

    @TestFactory
    List<DynamicTest> aTraceOfItsTopicEndsWithTheDeadLetter() {
        return forEach(
                GroupType::isKeyShared,
                group -> {
                    group.create("on-reject", "dead_letter");
                    group.worker(_ -> Worker.Answer.REJECT);
                    String trace =
                            await().until(() -> traceOnAllNodes(group), path -> !path.isEmpty());

                    group.publish("job");

                    await().untilAsserted(() ->
                            assertThat(ownEvents(group, trace))
                                    .last()
                                    .asString()
                                    .startsWith(
                                            group.name
                                                    + "/job is a dead letter of "
                                                    + group.subscription()
                                                    + " (rejected by "));
                    group.brokers.call(0, "DELETE", trace, null);
                });
    }

    @TestFactory
    List<DynamicTest> aPurgeAtAnyNodeCountsFirstAndRemovesPayloadsFromEveryNodesTrace() {
        return forEach(
                type -> type.isDurable() && type.isKeyShared(),
                group -> {
                    group.withPartitions(3).createWithoutTopic();
                    String trace =
                            await().until(() -> traceOnAllNodes(group), path -> !path.isEmpty());
                    group.publish("gone", "stays");
                    String purge = "/api/v1/streams/" + group.name + "/purge";
                    String key = group.name + "/gone";

                    for (int node = 0; node < group.brokers.size(); node++) {
                        JsonNode plan =
                                group.brokers.call(
                                        node, "POST", purge, Map.of("key", key, "dry-run", true));
                        assertThat(
                                        plan.path("unfinished-by-group")
                                                .path(group.subscription())
                                                .asInt(0))
                                .isOne();
                    }
                    Map<String, String> body = new HashMap<>(Map.of("key", key));
                    JsonNode step;
                    do {
                        step = group.brokers.call(2, "POST", purge, body);
                        body.put("cursor", step.path("next-cursor").asString(""));
                    } while (step.hasNonNull("next-cursor"));

                    assertThat(
                                    group.brokers
                                            .call(1, "GET", trace, null)
                                            .findValuesAsString("payload"))
                            .containsExactly("stays");
                    group.brokers.call(0, "DELETE", trace, null);
                });
    }

    /** A drop without a topic is in every trace, so those of the other cases are left out. */
    private static List<String> ownEvents(TestGroup group, String trace) {
        return group.brokers
                .call(0, "GET", trace, null)
                .path("events")
                .valueStream()
                .map(event -> event.path("text").asString())
                .filter(text -> !text.startsWith("dropped ") || text.contains(group.name + "/"))
                .toList();
    }

    /** The trace's path; empty if a node has missed its start. */
    private static String traceOnAllNodes(TestGroup group) {
        JsonNode started =
                group.brokers.call(
                        0,
                        "POST",
                        "/api/v1/traces",
                        Map.of("filter", group.name + "/#", "seconds", 600, "payloads", true));
        String trace = "/api/v1/traces/" + started.path("id").asString();
        if (started.path("unreachable").isEmpty()) {
            return trace;
        }
        group.brokers.call(0, "DELETE", trace, null);
        return "";
    }

    private static void say(RawClient member, Received job, String result) {
        member.send(AckPacket.puback(job.packetId()).code(0x80).user("rotamq-settle", result));
    }

    private static Map<String, String> describe(TestGroup group, RawClient member) {
        return properties(
                member.subscribe(
                        SubscribePacket.id(1)
                                .filter(group.subscription(), 1)
                                .user("rotamq-describe", "group")));
    }

    private static Map<String, String> properties(Received packet) {
        Map<String, String> all = new HashMap<>();
        packet.properties().users().forEach(pair -> all.put(pair.name(), pair.value()));
        return all;
    }
}
