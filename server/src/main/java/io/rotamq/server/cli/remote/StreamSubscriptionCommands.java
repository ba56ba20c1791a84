package io.rotamq.server.cli.remote;

import io.rotamq.core.port.GroupOption;
import io.rotamq.core.port.GroupOptions;
import io.rotamq.core.stream.model.Position;
import io.rotamq.server.cli.terminal.CommandContext;
import io.rotamq.server.cli.terminal.StreamTables;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;

/** The subcommands of {@code rotamq streams} that concern one durable subscription. */
final class StreamSubscriptionCommands {
    private StreamSubscriptionCommands() {}

    static List<Object> all(CommandContext context) {
        return List.of(
                OptionFlags.add(
                        new Create(context), GroupOption.OF_SUBSCRIPTIONS, GroupOptions.DEFAULTS),
                OptionFlags.add(new Update(context), GroupOption.OF_SUBSCRIPTIONS, null),
                new Delete(context),
                new Seek(context),
                new Pause(context),
                new Resume(context),
                new SendBack(context));
    }

    /** Names a subscription, and prints its state afterwards. */
    abstract static class OfSubscription extends StreamsCommand.OfStream {
        @Parameters(index = "1", paramLabel = "SHARE", description = "The share name.")
        String share = "";

        @Option(
                names = "--filter",
                paramLabel = "FILTER",
                description = "The subscription's topic filter; needed only if there is a choice.")
        @Nullable String filter;

        OfSubscription(CommandContext context) {
            super(context);
        }

        String path(String action) throws AdminClient.Failed {
            return streamPath()
                    + "/subscriptions"
                    + segment("SHARE", share)
                    + action
                    + (filter == null ? "" : "?filter=" + StreamsCommand.encoded(filter));
        }

        @Override
        void table(JsonNode answer) {
            say(StreamTables.summary(answer));
        }
    }

    /** With the options that can be changed later. */
    abstract static class Declaring extends OfSubscription {
        @Spec private CommandSpec spec = CommandSpec.create();

        Declaring(CommandContext context) {
            super(context);
        }

        Map<String, Object> options() {
            request.putAll(OptionFlags.given(spec));
            return request;
        }
    }

    @Command(name = "subscribe", description = "Creates a durable subscription.")
    static final class Create extends Declaring {
        @Option(
                names = "--start",
                paramLabel = "POSITION",
                description = Position.ALLOWED + ". Default: earliest.")
        private @Nullable String start;

        Create(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            put("share", share);
            put("filter", filter);
            explainTime(start);
            put("start", start);
            print(broker.post(streamPath() + "/subscriptions", options()));
        }
    }

    @Command(
            name = "update-subscription",
            description = "Changes the given options of a subscription.")
    static final class Update extends Declaring {
        Update(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.patch(path(""), options()));
        }
    }

    @Command(
            name = "unsubscribe",
            description = "Deletes a subscription; its consumers become an ordinary share group.")
    static final class Delete extends OfSubscription {
        Delete(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.delete(path(""), Map.of()));
        }

        @Override
        void table(JsonNode answer) {
            say("Deleted subscription " + answer.path("deleted").asString() + ".");
        }
    }

    @Command(name = "seek", description = "Moves a subscription, to replay or to skip messages.")
    static final class Seek extends OfSubscription {
        @Parameters(index = "2", paramLabel = "POSITION", description = Position.ALLOWED + ".")
        private String position = "";

        @Option(names = "--partition", paramLabel = "N", description = "Default: all.")
        private @Nullable String partition;

        Seek(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            explainTime(position);
            put("to", position);
            put("partition", partition);
            print(broker.post(path("/seek"), request));
        }
    }

    @Command(name = "pause", description = "Stops the deliveries of a subscription.")
    static final class Pause extends OfSubscription {
        Pause(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.post(path("/pause"), request));
        }
    }

    @Command(name = "resume", description = "Lets a paused subscription deliver again.")
    static final class Resume extends OfSubscription {
        Resume(CommandContext context) {
            super(context);
        }

        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            print(broker.post(path("/resume"), request));
        }
    }

    @Command(name = "redrive", description = "Sends the dead letters of a subscription back to it.")
    static final class SendBack extends OfSubscription {
        private static final int MAX_LIMIT = 10_000;

        private long sent;
        private long left = Long.MAX_VALUE;

        SendBack(CommandContext context) {
            super(context);
        }

        /**
         * Examines no more letters than there were at the start, though some may fail again
         * meanwhile.
         */
        @Override
        void execute(AdminClient broker) throws AdminClient.Failed {
            while (left > 0) {
                JsonNode answer = broker.post(path("/redrive"), request);
                long examined = answer.path("examined").asLong();
                sent += answer.path("sent").asLong();
                left = Math.min(left - examined, answer.path("remaining").asLong());
                put("limit", Math.clamp(left, 1, MAX_LIMIT));
                print(answer);
            }
        }

        @Override
        void table(JsonNode answer) {
            say(
                    "Dead letters sent back: "
                            + sent
                            + (left > 0 ? " (" + left + " left to examine)" : ""));
        }
    }
}
