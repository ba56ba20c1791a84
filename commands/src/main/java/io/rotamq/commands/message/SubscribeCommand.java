package io.rotamq.commands.message;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.remote.RemoteCommand;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** {@code rotamq subscribe}. */
@Command(
        name = "subscribe",
        description = {
            "Prints the messages that match a filter, through the admin port.",
            "It subscribes at QoS 0, takes no jobs from groups, and needs the admin role."
        })
public final class SubscribeCommand extends RemoteCommand implements Callable<Integer> {
    @Mixin private JsonOptions api = new JsonOptions();

    @Parameters(paramLabel = "FILTER", description = "A topic filter.")
    private String filter = "";

    @Option(names = "--count", paramLabel = "N", description = "Stop after so many messages.")
    private long remaining = Long.MAX_VALUE;

    private String end = "the broker closed the connection";

    public SubscribeCommand(CommandContext context) {
        super(context);
    }

    @Override
    public Integer call() {
        if (remaining < 1) {
            context.printError("--count must be at least 1");
            return ExitStatus.USAGE;
        }
        return run(
                api.admin,
                broker -> {
                    if (!broker.follow("/api/v1/subscribe", Map.of("filter", filter), this::show)) {
                        throw new AdminClient.Failed(
                                "the subscription ended: " + end, ExitStatus.FAILED);
                    }
                });
    }

    /** Returns whether to go on. */
    private boolean show(JsonNode event) {
        switch (event.path("type").asString("")) {
            case "subscribed" ->
                    context.err().println("Subscribed on node " + event.path("node").asString());
            case "skipped" ->
                    context.warn(event.path("messages") + " messages came too fast to be shown");
            case "ended" -> end = event.path("reason").asString();
            case "message" -> {
                String payload =
                        event.path("payload")
                                .asString("base64:" + event.path("payload-base64").asString(""));
                printLine(
                        api.json
                                ? event.toString()
                                : event.path("topic").asString() + " " + payload);
                remaining--;
            }
            default -> {}
        }
        context.err().flush();
        return !context.out().checkError() && remaining > 0;
    }
}
