package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Figures;
import io.rotamq.commands.terminal.Table;
import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.store.Content;
import io.rotamq.core.store.MessageRecord;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.formats.jni.UnpackedLibraries;
import io.rotamq.storage.StoreView;
import io.rotamq.storage.cold.ColdUsage;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Looks at what a broker has stored. */
@Command(name = "store", description = "Shows what a broker has stored.")
final class StoreCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    private StoreCommand() {}

    static CommandLine commandLine(CommandContext context) {
        return new CommandLine(new StoreCommand()).addSubcommand(new Inspect(context));
    }

    @Override
    public Integer call() {
        spec.commandLine().usage(spec.commandLine().getErr());
        return ExitStatus.USAGE;
    }

    @Command(
            name = "inspect",
            description = {
                "Shows how many entries there are of each kind, their sizes, and the oldest"
                        + " message.",
                "The store is left as it is; a broker may be working on it, and is shown as of"
                        + " one moment."
            })
    static final class Inspect implements Callable<Integer> {
        private final CommandContext context;

        @Mixin private ConfigurationOptions options = new ConfigurationOptions();

        @Option(
                names = "--store",
                paramLabel = "DIR",
                description = "The store itself, such as a backup, in place of the configured one.")
        private @Nullable Path directory;

        Inspect(CommandContext context) {
            this.context = context;
        }

        @Override
        public Integer call() {
            try {
                Path store =
                        directory != null
                                ? directory
                                : options.read(context.environment())
                                        .configuration()
                                        .storeDirectory();
                inspect(store);
                return ExitStatus.OK;
            } catch (ConfigurationException e) {
                context.printError(e);
                return ExitStatus.USAGE;
            } catch (StoreException e) {
                context.printError(e);
                return ExitStatus.FAILED;
            }
        }

        private void inspect(Path where) {
            try (StoreView store = StoreView.open(where)) {
                UnpackedLibraries.delete();
                Table table = new Table("KIND", "ENTRIES", "SIZE", "FILES");
                for (Kind kind : Kind.values()) {
                    Count count = new Count();
                    store.forEach(kind, count);
                    table.add(
                            kind.label(),
                            count.entries,
                            Figures.size(count.bytes),
                            Figures.size(store.fileBytes(kind)));
                }
                table.print(context.out());
                Oldest oldest = new Oldest();
                store.forEach(Kind.MESSAGE, oldest);
                List<StreamDefinition> streams = streams(store);
                if (oldest.found != null || streams.isEmpty()) {
                    context.out().println(oldest.text(Clock.systemUTC().millis()));
                }
                if (!streams.isEmpty()) {
                    context.out().println();
                    table(streams, store).print(context.out());
                }
            }
        }

        private static List<StreamDefinition> streams(StoreView store) {
            List<CatalogRecord> records = new ArrayList<>();
            store.forEach(
                    Kind.META,
                    (key, value) -> CatalogRecord.read(key, value).ifPresent(records::add));
            return records.stream()
                    .filter(each -> !each.deleted())
                    .map(CatalogRecord::stream)
                    .toList();
        }

        private static Table table(List<StreamDefinition> streams, StoreView store) {
            Map<String, ColdUsage> offloaded =
                    ColdUsage.byLog(visitor -> store.forEach(Kind.META, visitor));
            Table table =
                    new Table(
                            "STREAM",
                            "PARTITIONS",
                            "LOCAL MESSAGES",
                            "COLD MESSAGES",
                            "COLD SIZE",
                            "GROUPS");
            for (StreamDefinition stream : streams) {
                List<String> logs =
                        IntStream.range(0, stream.partitions()).mapToObj(stream::logName).toList();
                ColdUsage cold =
                        logs.stream()
                                .map(log -> offloaded.getOrDefault(log, ColdUsage.NONE))
                                .reduce(ColdUsage.NONE, ColdUsage::plus);
                table.add(
                        stream.name(),
                        stream.partitions(),
                        logs.stream().mapToLong(store::records).sum(),
                        cold.records(),
                        Figures.size(cold.bytes()),
                        stream.groups().stream()
                                .map(each -> each.group().toString())
                                .collect(Collectors.joining(" ")));
            }
            return table;
        }
    }

    /** Bytes as they were written, before compression. */
    private static final class Count implements Store.Visitor {
        private long entries;
        private long bytes;

        @Override
        public void entry(byte[] key, byte[] value) {
            entries++;
            bytes += key.length + value.length;
        }
    }

    /** In words; an older version did not store it. */
    static String age(Content content, long now) {
        if (content.arrived() == Content.UNKNOWN) {
            return "age unknown";
        }
        Duration age = Duration.ofMillis(Math.max(0, now - content.arrived()));
        return age.toDays() > 0
                ? "%d days %d hours old".formatted(age.toDays(), age.toHoursPart())
                : age.toHours() > 0
                        ? "%d hours %d minutes old".formatted(age.toHours(), age.toMinutesPart())
                        : "%d minutes %d seconds old"
                                .formatted(age.toMinutes(), age.toSecondsPart());
    }

    private static final class Oldest implements Store.Visitor {
        private @Nullable Content found;

        @Override
        public void entry(byte[] key, byte[] value) {
            Content content = MessageRecord.read(key, value).content();
            if (found == null || content.arrival() < found.arrival()) {
                found = content;
            }
        }

        String text(long now) {
            Content oldest = found;
            return oldest == null
                    ? "No message is stored."
                    : Table.escapeControls(
                            "The oldest message: %s, topic %s, QoS %d, %d bytes, from client %s"
                                    .formatted(
                                            age(oldest, now),
                                            oldest.publish().topic(),
                                            oldest.publish().qos(),
                                            oldest.publish().payload().length,
                                            oldest.publisher()));
        }
    }
}
