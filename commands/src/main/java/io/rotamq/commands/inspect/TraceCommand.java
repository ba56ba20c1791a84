package io.rotamq.commands.inspect;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.ApiCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import io.rotamq.formats.Numbers;
import io.rotamq.formats.text.Tokens;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** Starts traces, prints their events and manages them. */
@Command(
        name = "trace",
        description = "Records what happens to the messages of a client, filter or group.")
public final class TraceCommand extends ApiCommand {
    private static final String TRACES = "/api/v1/traces";
    private static final Duration POLL = Duration.ofMillis(250);
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("HH:mm:ss.SSSX", Locale.ROOT).withZone(ZoneOffset.UTC);

    @Option(
            names = "--client",
            paramLabel = "ID",
            description = "A client, as publisher or subscriber.")
    private String client = "";

    @Option(
            names = {"-t", "--filter", "--topic"},
            paramLabel = "FILTER",
            description = "A topic filter.")
    private String filter = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "A share name, or '$share/NAME/FILTER'.")
    private String group = "";

    @Option(
            names = "--duration",
            paramLabel = "TIME",
            description = "How long to record (default: 1m; at most 1h).")
    private String duration = "";

    @Option(
            names = "--max-events",
            paramLabel = "N",
            description = "End after so many events on one node (default: 1000; at most 50000).")
    private String maxEvents = "";

    @Option(names = "--payloads", description = "Record the first 1 KiB of each payload.")
    private boolean payloads;

    @Option(names = "--detach", description = "Print the trace's id and leave it running.")
    private boolean detach;

    @Option(names = "--json", description = "Print one JSON object per line.")
    private boolean json;

    @Parameters(
            arity = "0..2",
            paramLabel = "ACTION",
            description = "Instead of starting a trace: list, show ID, stop ID or delete ID.")
    private List<String> action = new ArrayList<>();

    public TraceCommand(CommandContext context) {
        super(context);
    }

    @Override
    protected void execute(AdminClient broker) throws AdminClient.Failed {
        if (action.isEmpty()) {
            start(broker);
            return;
        }
        if (!String.join(" ", action).matches("list|(show|stop|delete) \\w+")) {
            throw usage(
                    "expected list, show ID, stop ID or delete ID; start a trace with --client,"
                            + " --filter or --group");
        }
        if (payloads || detach || !(client + filter + group + duration + maxEvents).isEmpty()) {
            throw usage(action.getFirst() + " takes none of the options that start a trace");
        }
        String path = TRACES + "/" + action.getLast();
        switch (action.getFirst()) {
            case "show" -> follow(broker, path);
            case "stop" -> printTraces(List.of(broker.post(path + "/stop", Map.of())));
            case "delete" -> printTraces(List.of(broker.delete(path, Map.of())));
            default -> printTraces(broker.get(TRACES, Map.of()).path("items").values());
        }
    }

    private void start(AdminClient broker) throws AdminClient.Failed {
        JsonNode trace =
                broker.post(
                        TRACES,
                        Map.of(
                                "client",
                                client,
                                "filter",
                                filter,
                                "group",
                                group,
                                "seconds",
                                seconds(),
                                "max-events",
                                maxEvents,
                                "payloads",
                                payloads));
        String id = trace.path("id").asString("");
        if (detach) {
            printLine(json ? trace.toString() : id);
            return;
        }
        String path = TRACES + "/" + id;
        Thread onSignal = new Thread(() -> stop(broker, path), "stop-trace");
        Runtime.getRuntime().addShutdownHook(onSignal);
        context.printError(
                "trace %s runs for %s s or %s events; Ctrl-C stops it"
                        .formatted(id, trace.path("seconds"), trace.path("max-events")));
        try {
            follow(broker, path);
            if (context.out().checkError()) {
                stop(broker, path);
            }
        } finally {
            removeHook(onSignal);
        }
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The hook is running.
        }
    }

    private void stop(AdminClient broker, String path) {
        try {
            broker.post(path + "/stop", Map.of());
        } catch (AdminClient.Failed e) {
            context.warn("the trace runs on until its limits: " + e.getMessage());
        }
    }

    /** Rounded up; empty for the default. */
    private String seconds() throws AdminClient.Failed {
        try {
            return duration.isEmpty()
                    ? ""
                    : Numbers.millis(Tokens.unquote(duration))
                            .add(BigInteger.valueOf(999))
                            .divide(BigInteger.valueOf(1_000))
                            .toString();
        } catch (Numbers.Malformed e) {
            throw usage("--duration: " + e.getMessage());
        }
    }

    /** Until the trace ends or the output is closed. */
    private void follow(AdminClient broker, String path) throws AdminClient.Failed {
        String cursor = "";
        while (!context.out().checkError()) {
            JsonNode page = broker.get(path, Map.of("cursor", cursor));
            page.path("events").forEach(event -> printLine(json ? event.toString() : line(event)));
            cursor = page.path("next-cursor").asString("");
            if (page.path("more").asBoolean(false)) {
                continue;
            }
            if (page.has("ended-by")) {
                context.printError(
                        "trace " + state(page) + " with " + page.path("recorded") + " events");
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    private static String line(JsonNode event) {
        String payload = event.has("payload-base64") ? "payload-base64" : "payload";
        return "%s  %s  %-16s  %-10s  %s%s"
                .formatted(
                        time(event.path("time")),
                        event.path("node").asString(""),
                        event.path("message").asString(""),
                        event.path("type").asString(""),
                        event.path("text").asString(""),
                        event.has(payload) ? "; " + payload + " " + event.path(payload) : "");
    }

    private void printTraces(Collection<JsonNode> traces) {
        if (json) {
            traces.forEach(each -> printLine(each.toString()));
            return;
        }
        Table table = new Table("ID", "STARTED", "CLIENT", "FILTER", "GROUP", "EVENTS", "STATE");
        for (JsonNode each : traces) {
            table.add(
                    each.path("id").asString(""),
                    time(each.path("started")),
                    each.path("client").asString("-"),
                    each.path("filter").asString("-"),
                    each.path("group").asString("-"),
                    each.path("recorded"),
                    state(each));
        }
        table.print(context.out());
    }

    private static String state(JsonNode trace) {
        return switch (trace.path("ended-by").asString("")) {
            case "" -> "running";
            case "time" -> "ended at its time limit";
            case "events" -> "ended at its event limit";
            case "bytes" -> "ended at its memory limit";
            default -> "stopped";
        };
    }

    private static String time(JsonNode millis) {
        return TIME.format(Instant.ofEpochMilli(millis.asLong(0)));
    }

    private static AdminClient.Failed usage(String message) {
        return new AdminClient.Failed(message, ExitStatus.USAGE);
    }
}
