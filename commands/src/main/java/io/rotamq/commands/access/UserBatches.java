package io.rotamq.commands.access;

import io.rotamq.commands.remote.AdminClient;
import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.commands.terminal.ExitStatus;
import io.rotamq.commands.terminal.Table;
import io.rotamq.formats.text.FileErrors;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Sends a change to any number of users in batches. The secrets of each batch are written before
 * the next is sent, so an interruption leaves at most one batch without them.
 */
final class UserBatches {
    private static final int BATCH = 1_000;
    private static final int PROGRESS_EVERY = 10 * BATCH;
    private static final int SKIPPED_SHOWN = 5;

    private final CommandContext context;
    private final List<String> names;
    private final boolean isList;
    private final Map<String, Object> fields;
    private final String done;
    private final ObjectNode answer = JsonMapper.shared().createObjectNode();

    /** Sends one batch; may add to the body. */
    @FunctionalInterface
    interface Call {
        JsonNode send(AdminClient broker, Map<String, Object> body) throws AdminClient.Failed;
    }

    /**
     * @param fields what each request has besides the names
     * @param done the verb of the summary
     */
    UserBatches(
            CommandContext context,
            List<String> names,
            boolean isList,
            Map<String, Object> fields,
            String done) {
        this.context = context;
        this.names = names;
        this.isList = isList;
        this.fields = fields;
        this.done = done;
    }

    /** The answers so far, as one. */
    JsonNode answer() {
        return answer;
    }

    /** Secrets go to {@code output}, or else to standard output unless that is for JSON. */
    void send(AdminClient broker, Call call, @Nullable NewFile output, boolean json)
            throws AdminClient.Failed {
        for (int from = 0; from < names.size(); from += BATCH) {
            List<String> batch = names.subList(from, Math.min(names.size(), from + BATCH));
            Map<String, Object> body = new HashMap<>(fields);
            body.put(isList ? "names" : "name", isList ? batch : batch.getFirst());
            try {
                JsonNode part = call.send(broker, body);
                if (generates() && (output != null || !json)) {
                    write(part.path("items"), output);
                }
                collect(part, output != null);
            } catch (AdminClient.Failed e) {
                throw e.status() == ExitStatus.USAGE && from == 0 ? e : interrupted(e, from, batch);
            } catch (IOException e) {
                throw interrupted(
                        new AdminClient.Failed(FileErrors.describe(e), ExitStatus.FAILED),
                        from,
                        batch);
            }
            if (from + BATCH < names.size() && (from + BATCH) % PROGRESS_EVERY == 0) {
                tell((from + BATCH) + " of " + names.size());
            }
        }
        summarize(json);
    }

    private boolean generates() {
        return fields.containsKey("generate");
    }

    private void write(JsonNode items, @Nullable NewFile output) throws IOException {
        String text =
                items.valueStream()
                        .map(item ->
                                (isList || output != null
                                                ? cell(item.path("name").asString()) + ","
                                                : "")
                                        + item.path("password").asString()
                                        + "\n")
                        .collect(Collectors.joining());
        if (output != null) {
            output.append(text);
            return;
        }
        context.out().print(text);
        if (context.out().checkError()) {
            throw new IOException("cannot write the secrets to standard output");
        }
    }

    private static String cell(String name) {
        return name.contains(",") || name.contains("\"")
                ? '"' + name.replace("\"", "\"\"") + '"'
                : name;
    }

    private void collect(JsonNode part, boolean withoutSecrets) {
        for (JsonNode item : part.path("items")) {
            answer.withArray("items")
                    .add(withoutSecrets ? ((ObjectNode) item).without("password") : item);
        }
        answer.withArray("items");
        for (String key : List.of("skipped", "unreachable", "warnings")) {
            part.path(key).forEach(answer.withArray(key)::add);
        }
    }

    private AdminClient.Failed interrupted(AdminClient.Failed cause, int from, List<String> batch) {
        if (!isList || (from == 0 && cause.isRefusal())) {
            return cause;
        }
        String doubtful =
                generates() && !cause.isRefusal()
                        ? ". Names %d to %d (%s to %s) may have secrets that nobody knows: set them with rotamq users passwd --generate"
                                .formatted(
                                        from + 1,
                                        from + batch.size(),
                                        batch.getFirst(),
                                        batch.getLast())
                        : "";
        return new AdminClient.Failed(
                "%s. The first %d of %d names are done%s"
                        .formatted(cause.getMessage(), from, names.size(), doubtful),
                ExitStatus.FAILED);
    }

    private void summarize(boolean json) {
        JsonNode skipped = answer.path("skipped");
        skipped.valueStream()
                .limit(SKIPPED_SHOWN)
                .forEach(each -> context.warn("skipped: " + each.path("reason").asString()));
        int count = answer.path("items").size();
        String summary =
                isList
                        ? "%s %d %s%s"
                                .formatted(
                                        done,
                                        count,
                                        count == 1 ? "user" : "users",
                                        skipped.isEmpty() ? "" : ", skipped " + skipped.size())
                        : done + " " + names.getFirst();
        if (json || generates()) {
            tell(summary);
        } else {
            context.out().println(Table.escapeControls(summary));
        }
    }

    /** Keeps standard output for the secrets. */
    private void tell(String line) {
        context.err().println(Table.escapeControls(line));
        context.err().flush();
    }
}
