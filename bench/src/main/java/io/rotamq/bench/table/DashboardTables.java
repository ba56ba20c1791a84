package io.rotamq.bench.table;

import io.rotamq.bench.measure.Harness;
import io.rotamq.bench.measure.Sample;
import io.rotamq.bench.process.Node;
import io.rotamq.bench.process.Probe;
import io.rotamq.launcher.Child;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
        Map<String, List<Double>> millis = new LinkedHashMap<>();
        for (int run = 0; run < harness.runs(); run++) {
            harness.progress("opening every view");
            String output = browser(harness, "time", node, VIEWS).awaitExit();
            for (MatchResult line : TIMING.matcher(output).results().toList()) {
                millis.computeIfAbsent(line.group(1), _ -> new ArrayList<>())
                        .add(Double.valueOf(line.group(2)));
            }
        }
        harness.header("View", "Median ms", "Slowest ms");
        millis.forEach(
                (view, times) ->
                        harness.row(
                                "`" + view + "`",
                                Sample.median(times, Double::doubleValue),
                                Collections.max(times)));
        var overview = node.request("GET", "/api/v1/overview", null);
        harness.note(
                overview.path("groups")
                        + " groups, "
                        + overview.path("sessions")
                        + " offline sessions.");
    }

    private static void toggle(Child browser, String state) throws IOException {
        browser.signal("USR2");
        browser.awaitOutput("state " + state);
    }

    private static Child browser(Harness harness, String mode, Node node, List<String> views)
            throws IOException {
        if (!Files.exists(harness.root().resolve("node_modules/playwright-core"))) {
            throw new IOException("Playwright is missing: run npm ci in " + harness.root());
        }
        String script = harness.root().resolve("server/src/test/browser/measure.js").toString();
        List<String> command =
                new ArrayList<>(List.of("node", script, mode, node.admin().toString()));
        command.addAll(views);
        return harness.spawn("browser", command);
    }
}
