package io.rotamq.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.groups.TestGroup;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.TestCluster;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Outcomes, progress, waiting and cancelling on one broker, through the API and the commands. */
class JobOutcomesIT {
    private static final String SLOW_RETRY = " --retry-delay 1h --max-retry-delay 1h";

    @AutoClose private static ApiBroker api;

    @BeforeAll
    static void start(@TempDir Path directory) {
        api = TestGroup.broker(directory);
    }

    private static JobClient group(String name, String options) {
        return JobClient.create(api.url(), name, options);
    }

    private static ResultWorker worker(JobClient jobs) {
        return new ResultWorker(api.open(), jobs.group());
    }

    @Test
    void showsAJobsProgressAndThenItsOutcomeAsText() {
        JobClient jobs = group("render", "--keep 1h --retry-delay 10ms");
        String id = jobs.publish("7", "scene");
        try (ResultWorker worker = worker(jobs)) {
            worker.fail(worker.take("scene"), "retry", "no memory");
            Received job = worker.take("scene");
            worker.progress(job, "{\"frame\":12345678901234567890.10}");
            TestCluster.eventually().until(() -> jobs.job(id).hasNonNull("progress"));
            assertThat(jobs.ask(id, "&wait=10ms").join().body())
                    .contains(
                            "\"progress\":{\"frame\":12345678901234567890.10}",
                            "\"payload\":\"scene\"");
            assertThat(jobs.output("groups job GROUP " + id))
                    .containsPattern("progress +\\{\"frame\"");

            worker.report(job, "done\n\033[2Jcrack");
            JsonNode done = JobClient.json(jobs.ask(id, "&wait=1m&payload=false").join());

            assertThat(JobClient.outcome(done)).isEqualTo("done: \033[2Jcrack");
            assertThat(done.path("attempts").asInt()).isEqualTo(2);
            assertThat(done.path("history").findValuesAsString("error"))
                    .containsExactly("no memory");
            assertThat(done.has("payload")).isFalse();
            assertThat(jobs.output("groups job GROUP " + id))
                    .containsPattern("done at \\S+ by render-worker, attempt 2, after \\d")
                    .contains("\\u001b[2Jcrack", "no memory", "scene");
        }
    }

    @Test
    void progressThatIsNotJsonCannotAddFieldsToTheAnswer() {
        JobClient jobs = group("forged", "");
        String id = jobs.publish("a", "job");
        try (ResultWorker worker = worker(jobs)) {
            Received job = worker.take("job");
            worker.progress(job, "1,\"state\":\"done\"");
            worker.awaitAnswer();

            assertThat(JobClient.json(jobs.ask(id, "&wait=300ms").join()).path("state").asString())
                    .isEqualTo("running");
        }
    }

    @Test
    void withoutKeepItKnowsTheStateAndClaimsNoAttempts() {
        JobClient jobs = group("brief", "");
        String expiring =
                ApiBroker.json(
                                jobs.output(
                                        "publish GROUP/a old --property message-expiry=1 --json"))
                        .at("/jobs/0/id")
                        .asString();
        String done = jobs.publish("b", "new");
        long published = System.nanoTime();
        TestCluster.eventually().until(() -> System.nanoTime() - published > 2_000_000_000L);
        try (ResultWorker worker = worker(jobs)) {
            worker.report(worker.take("new"), "done");

            assertThat(JobClient.outcome(jobs.end(expiring))).isEqualTo("expired");
            assertThat(JobClient.outcome(jobs.end(done))).isEqualTo("done");
            assertThat(jobs.job(done).path("attempts").isNull()).isTrue();
        }
    }

    @Test
    void cancelsWaitingFailingAndRunningJobsAndSaysWhichHadEnded() {
        JobClient jobs = group("orders", "--keep 1h" + SLOW_RETRY);
        try (ResultWorker worker = worker(jobs)) {
            String done = jobs.publish("a", "done");
            worker.finish("done", "");
            String failing = jobs.publish("b", "failing");
            worker.fail(worker.take("failing"), "retry", "no");
            jobs.await(failing, "state", "\"failing\"");
            String running = jobs.publish("c", "running");
            Received job = worker.take("running");
            String waiting = jobs.publish("c", "waiting");
            jobs.publish("c", "next");

            Cli cancel =
                    jobs.run(
                            "groups jobs GROUP --cancel "
                                    + String.join(",", done, failing, running, waiting, "1-0-0"));

            assertThat(cancel.out().lines().map(line -> line.split(" ", 3)[2]))
                    .containsExactly(
                            "had ended already: done.",
                            "is cancelled.",
                            "is being stopped. It ends as cancelled, unless it finishes first.",
                            "is cancelled.",
                            "was not found.");
            assertThat(cancel.status()).isEqualTo(1);
            assertThat(jobs.job(running).path("cancelling").asBoolean()).isTrue();
            worker.awaitCancel(job);
            worker.report(job, "return");
            worker.finish("next", "");
            assertThat(Stream.of(failing, running, waiting).map(jobs::end).map(JobClient::outcome))
                    .containsOnly("cancelled");
        }
        api.awaitValue("/group?share=orders", "/cancelled", 3);
        JsonNode group = api.get("/group?share=orders");
        assertThat(group.path("dropped")).isEmpty();
        assertThat(group.at("/dead-letters/waiting").asInt()).isZero();
        assertThat(jobs.output("groups show GROUP")).containsPattern("cancelled +3");
        assertThat(api.send("GET", "/metrics", "").body())
                .containsPattern("cancelled_total\\{.*orders.*} 3");
    }

    @Test
    void refusesABadRequestWithItsCause() {
        JobClient jobs = group("strict", "");
        String id = jobs.publish("a", "job");

        assertThat(jobs.ask(id, "&wait=30").join().body()).contains("wait:", "allowed");
        assertThat(jobs.ask(id, "&wait=1h").join().statusCode()).isEqualTo(400);
        assertThat(jobs.ask(id + "99", "&wait=1m").join().statusCode()).isEqualTo(404);
        assertThat(jobs.run("groups jobs GROUP --cancel all").err())
                .contains("not the id of a job");
        assertThat(jobs.run("groups jobs GROUP --key a --cancel " + id).status()).isEqualTo(2);
        assertThat(jobs.run("publish $delayed/5/GROUP/a x --wait").err())
                .contains("nothing was published");
        assertThat(jobs.run("publish nowhere x --wait").err()).contains("no durable group");
        assertThat(JobClient.outcome(jobs.job(id))).isEqualTo("waiting");
    }

    @Test
    void publishWaitsForEachGroupAndFailsUnlessAllAreDone() {
        JobClient jobs = group("twice", "--keep 1h");
        try (ResultWorker worker = worker(jobs)) {
            CompletableFuture<Cli> first = jobs.start("publish GROUP/a one --wait");
            worker.finish("one", "line 1\n\007line 2");
            assertThat(first.join().status()).isZero();
            assertThat(first.join().out())
                    .contains("twice/#: done at ")
                    .endsWith("\nline 1\n\\u0007line 2\n");

            jobs.output("groups create audit GROUP/# --key topic");
            CompletableFuture<Cli> second = jobs.start("publish GROUP/a two --wait --json");
            worker.finish("two", "2");
            api.awaitValue("/group/jobs?share=audit", "/counts/backlog", 1);
            jobs.output(
                    "groups jobs audit --cancel "
                            + api.get("/group/jobs?share=audit").at("/items/0/id").asString());

            assertThat(second.join().status()).isEqualTo(1);
            assertThat(ApiBroker.json(second.join().out()).findValues("outcome"))
                    .map(JobClient::outcome)
                    .containsExactly("cancelled", "done: 2");
        }
    }

    @Test
    void publishStopsWaitingWhenItsGroupIsDeleted() {
        JobClient jobs = group("deleted", "--keep 1h");
        CompletableFuture<Cli> waiting = jobs.start("publish GROUP/a one --wait");
        api.awaitValue("/group/jobs?share=deleted", "/counts/backlog", 1);

        jobs.output("groups delete GROUP --discard");

        assertThat(waiting.join().status()).isEqualTo(1);
        assertThat(waiting.join().err()).contains("deleted/# has been deleted");
    }

    @Test
    void aRedrivenJobHasTheOutcomeOfItsLatestRun() {
        for (String keep : List.of("--keep 1h", "")) {
            JobClient jobs = group("again" + keep.length(), keep);
            String id = jobs.publish("a", "job");
            try (ResultWorker worker = worker(jobs)) {
                for (String error : List.of("first", "second")) {
                    worker.fail(worker.take("job"), "dead", error);
                    JsonNode dead = jobs.end(id);
                    assertThat(JobClient.outcome(dead)).isEqualTo("dead");
                    assertThat(dead.path("last-error").asString()).isEqualTo(error);
                    jobs.output("groups dead-letters GROUP --redrive all");
                }
                CompletableFuture<HttpResponse<String>> waiting = jobs.ask(id, "&wait=1m");
                worker.finish("job", keep.isEmpty() ? "" : "at last");

                assertThat(
                                Stream.of(JobClient.json(waiting.join()), jobs.job(id))
                                        .map(JobClient::outcome))
                        .containsOnly(keep.isEmpty() ? "done" : "done: at last");
            }
        }
    }

    @Test
    void aRedrivenJobCanBeCancelledByItsId() {
        JobClient jobs = group("revived", "");
        String id = jobs.publish("a", "job");
        try (ResultWorker worker = worker(jobs)) {
            worker.fail(worker.take("job"), "dead", "no");
            jobs.end(id);
        }
        jobs.output("groups dead-letters GROUP --redrive all");

        assertThat(jobs.output("groups jobs GROUP --cancel " + id)).contains("is cancelled");
        assertThat(JobClient.outcome(jobs.job(id))).isEqualTo("cancelled");
    }

    @Test
    void outcomesAndWaitingRequestsOutlastAChangeOfTheGroup() {
        JobClient jobs = group("moving", "--keep 1h");
        String dead = jobs.publish("a", "dead");
        try (ResultWorker worker = worker(jobs)) {
            worker.fail(worker.take("dead"), "dead", "no");
            jobs.end(dead);
            String earlier = jobs.publish("a", "earlier");
            Received running = worker.take("earlier");
            String cancelled = jobs.publish("a", "cancelled");
            jobs.cancel(cancelled);
            jobs.output("groups set GROUP --key topic-level:2 --partitions 2 --discard");
            String later = jobs.publish("a", "later");
            jobs.output("groups dead-letters GROUP --redrive all");
            List<String> ids = List.of(earlier, cancelled, later, dead);
            List<CompletableFuture<HttpResponse<String>>> waiting =
                    ids.stream().map(id -> jobs.ask(id, "&wait=1m")).toList();
            assertThat(JobClient.outcome(jobs.job(dead))).isEqualTo("waiting");
            assertThat(jobs.run("groups jobs GROUP --cancel " + later).out())
                    .contains("cannot be cancelled until");

            worker.report(running, "done\n1");
            worker.finish("later", "2");
            worker.finish("dead", "3");

            List<String> outcomes = List.of("done: 1", "cancelled", "done: 2", "done: 3");
            assertThat(waiting.stream().map(each -> JobClient.outcome(JobClient.json(each.join()))))
                    .isEqualTo(outcomes);
            assertThat(ids.stream().map(jobs::job).map(JobClient::outcome)).isEqualTo(outcomes);
            jobs.output("groups set GROUP --partitions 3 --discard");
            api.awaitValue("/group?share=moving", "/partitions", 3);
            assertThat(ids.stream().map(jobs::job).map(JobClient::outcome)).isEqualTo(outcomes);
            assertThat(jobs.job(earlier).path("payload").asString()).isEqualTo("earlier");
        }
    }

    @Test
    void aThousandWaitingRequestsTakeNoThreadsAndHoldUpNoOther() throws IOException {
        JobClient jobs = group("crowd", "--keep 1h");
        String id = jobs.publish("a", "job");
        byte[] request =
                "GET /api/v1/group/job?share=crowd&id=%s&wait=2m HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"
                        .formatted(id)
                        .getBytes(StandardCharsets.UTF_8);
        jobs.ask(id, "&wait=10ms").join();
        int threads = ManagementFactory.getThreadMXBean().getThreadCount();
        List<Socket> waiting = new ArrayList<>();
        try (ResultWorker worker = worker(jobs)) {
            for (int i = 0; i < 1_000; i++) {
                waiting.add(
                        new Socket(
                                InetAddress.getLoopbackAddress(), URI.create(api.url()).getPort()));
                waiting.getLast().getOutputStream().write(request);
            }
            // It is answered after the others, which have been through a round with the leader by
            // then.
            assertThat(JobClient.outcome(JobClient.json(jobs.ask(id, "&wait=3s").join())))
                    .isEqualTo("running");
            assertThat(ManagementFactory.getThreadMXBean().getThreadCount())
                    .isLessThan(threads + 20);
            assertThat(jobs.output("groups list")).contains("crowd");

            worker.finish("job", "42");

            for (Socket each : waiting) {
                assertThat(new String(each.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .contains(" 200 ", "\"result\":\"42\"");
            }
        } finally {
            for (Socket each : waiting) {
                each.close();
            }
        }
    }
}
