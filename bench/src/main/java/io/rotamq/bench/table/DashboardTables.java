package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.testkit.process.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** The dashboard's cost to the broker and its speed, with Chromium on the same machine. */
final class DashboardTables {
    private static final Pattern TIMING = Pattern.compile("(?m)^(\\S+) ([\\d.]+)$");
    private static final List<String> VIEWS =
            List.of(
                    "overview",
                    "groups",
                    "groups?sort=backlog",
                    "groups?search=g99",
                    "group?share=g7&filter=jobs/7",
                    "clients",
                    "clients?search=c499",
                    "client?id=c7",
                    "explain?topic=jobs/7&client=c7",
                    "streams",
                    "retained",
                    "cluster",
                    "traces",
                    "settings");

    private static final String POOL = "group?share=pool&filter=jobs/%23";
    private static final List<String> LARGE_VIEWS =
            List.of(
                    "overview?range=24h",
                    "topics",
                    "topics?open=site%23site/0%23",
                    POOL,
                    POOL + "&tab=jobs",
                    POOL + "&tab=dead-letters",
                    POOL + "&tab=dead-letters&search=job-7");
    private static final int PUBLISHERS = 100;

    private DashboardTables() {}

    /** Alternates between a live overview and a paused one, which sends no requests. */
    static void cost(Harness harness) throws IOException {
        Node node = harness.rotamq();
        Child browser = browser(harness, "watch", node, List.of("overview"));
        browser.awaitOutput("state Live");
        harness.header("Load", "CPU µs, paused", "CPU µs, live", "Change, %");
        for (String load : List.of("share", "share --rate 5000")) {
            harness.warmUp(node, load);
            List<Sample> paused = new ArrayList<>();
            List<Sample> live = new ArrayList<>();
            for (int run = 0; run < harness.runs(); run++) {
                toggle(browser, "Paused");
                paused.add(harness.sample(node, load));
                toggle(browser, "Live");
                live.add(harness.sample(node, load));
            }
            double without = Sample.median(paused, Sample::cpu);
            double with = Sample.median(live, Sample::cpu);
            harness.row("`" + load + "`", without, with, Sample.cpuChange(paused, live));
        }
    }

    /** From navigation to painted data. Each run starts a browser with an empty cache. */
    static void views(Harness harness) throws IOException {
        Node node = harness.rotamq();
        int groups = harness.scaled(10_000);
        harness.progress("creating sessions");
        Probe.createSessions(
                node.address(),
                harness.scaled(50_000),
                i -> "c" + i,
                i -> "$share/g" + i % groups + "/jobs/" + i % groups);
        timeViews(harness, node, VIEWS);
        var overview = node.request("GET", "/api/v1/overview", null);
        harness.note(
                overview.path("groups")
                        + " groups, "
                        + overview.path("sessions")
                        + " offline sessions.");
    }

    /** The views that a million topics and 100,000 dead letters could slow, in a small heap. */
    static void large(Harness harness) throws IOException {
        Node node = harness.build().withHeap("256m").node("storage.enabled=true");
        int letters = harness.scaled(100_000);
        int topics = harness.scaled(1_000_000);
        harness.progress("making dead letters");
        node.request(
                "POST",
                "/api/v1/groups",
                "{\"share\":\"pool\",\"filter\":\"jobs/#\",\"on-reject\":\"dead_letter\"}");
        publish(node, letters, i -> "jobs/" + i);
        try (Probe worker = Probe.connect(node.address(), "worker", 0)) {
            worker.subscribe(List.of("$share/pool/jobs/#"));
            for (int i = 0; i < letters; i++) {
                if (worker.answer(Duration.ofMinutes(1), 0x80) == null) {
                    throw new IOException("the pool delivered only " + i + " jobs");
                }
            }
        }
        harness.progress("publishing to every topic");
        publish(node, topics, i -> "site/" + i / 1_000 + "/meter-" + i);
        timeViews(harness, node, LARGE_VIEWS);
        harness.note(
                "%,d messages on as many topics were counted; %,d dead letters; %d MiB of heap in use."
                        .formatted(
                                node.request("GET", "/api/v1/topics", null)
                                        .path("messages")
                                        .asLong(),
                                node.request("GET", "/api/v1/" + POOL, null)
                                        .at("/dead-letters/waiting")
                                        .asLong(),
                                node.jvm().liveBytes() >> 20));
    }

    /** Asks for the topic tree now and then, as an open page does. */
    private static void publish(Node node, int messages, IntFunction<String> topic) {
        Probe.inParallel(
                PUBLISHERS,
                first -> {
                    try (Probe device = Probe.connect(node.address(), "device-" + first, 0)) {
                        for (int i = first; i < messages; i += PUBLISHERS) {
                            if (i < PUBLISHERS || i % 2_000 == 0) {
                                node.request("GET", "/api/v1/topics", null);
                            }
                            device.publish(topic.apply(i), "job-" + i);
                        }
                    }
                });
    }

    private static void timeViews(Harness harness, Node node, List<String> views)
            throws IOException {
        Map<String, List<Double>> millis = new LinkedHashMap<>();
        for (int run = 0; run < harness.runs(); run++) {
            harness.progress("opening every view");
            String output = browser(harness, "time", node, views).awaitExit();
            for (MatchResult line : TIMING.matcher(output).results().toList()) {
                millis.computeIfAbsent(line.group(1), _ -> new ArrayList<>())
                        .add(Double.valueOf(line.group(2)));
            }
        }
        harness.header("View", "Median ms", "Slowest ms");
        millis.forEach((view, times) ->
                harness.row(
                        "`" + view + "`",
                        Sample.median(times, Double::doubleValue),
                        Collections.max(times)));
    }

    private static void toggle(Child browser, String state) throws IOException {
        browser.signal("USR2");
        browser.awaitOutput("state " + state);
    }

    private static Child browser(Harness harness, String mode, Node node, List<String> views)
            throws IOException {
        Path scripts = harness.root().resolve("integration-tests/src/test/js");
        if (!Files.exists(scripts.resolve("node_modules/playwright-core"))) {
            throw new IOException("Playwright is missing: run npm ci in " + scripts);
        }
        String script = scripts.resolve("browser/measure.js").toString();
        List<String> command =
                new ArrayList<>(List.of("node", script, mode, node.admin().toString()));
        command.addAll(views);
        return harness.spawn("browser", command);
    }
}
