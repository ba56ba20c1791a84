package io.rotamq.server.security.api;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.NodeQuery;
import io.rotamq.api.Nodes;
import io.rotamq.formats.text.Tokens;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
import io.rotamq.server.security.record.AccessStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** Makes this node's changes of users, rules and certificates, one at a time. Thread-safe. */
public final class AccessChanges {
    private final AccessStore store;
    private final NodeQuery<String, Integer> sessions;

    /** Decides on a change from the present records, and fills in the answer. */
    @FunctionalInterface
    interface Decision {
        void decide(Change change) throws ApiException;
    }

    /** {@code localSessions} counts this node's sessions, also those that are offline. */
    public AccessChanges(AccessStore store, Nodes nodes, IntSupplier localSessions) {
        this.store = store;
        this.sessions =
                nodes.register(
                        "session-count",
                        String.class,
                        Integer.class,
                        _ -> localSessions.getAsInt());
    }

    AccessRecords records() {
        return store.records();
    }

    /** Returns the answer, once the change is in force and stored. */
    synchronized ObjectNode make(ApiRequest request, Decision decision) throws ApiException {
        store.synchronize();
        Change change = new Change(request.caller().name());
        decision.decide(change);
        List<String> unreachable = change.made.isEmpty() ? List.of() : store.change(change.made);
        if (store.isInMemoryOnly()) {
            change.warn("storage is off, so a restart undoes this change");
        }
        return change.answer
                .putPOJO("unreachable", unreachable)
                .putPOJO("warnings", change.warnings);
    }

    /** Adds {@code source}, and who changed the entry when; the record is null for a file's. */
    static ObjectNode withOrigin(ObjectNode view, @Nullable AccessRecord record) {
        return view.put("source", record == null ? "file" : "runtime")
                .put(
                        "changed-at",
                        record == null ? null : Instant.ofEpochMilli(record.changedAt()).toString())
                .put(
                        "changed-by",
                        record == null || record.changedBy().isEmpty() ? null : record.changedBy());
    }

    static boolean flag(String name, @Nullable String text) throws ApiException {
        return text != null
                && Tokens.bool(text)
                        .orElseThrow(() -> ApiRequest.invalid(name, text, "true or false"));
    }

    /** One change in the making. */
    final class Change {
        final ObjectNode answer = ApiJson.MAPPER.createObjectNode();
        private final String by;
        private final List<AccessRecord> made = new ArrayList<>();
        private final List<String> warnings = new ArrayList<>();

        private Change(String by) {
            this.by = by;
        }

        AccessRecord put(String kind, String name, long endsAt, String value) {
            AccessRecord record = records().next(kind, name, by, endsAt, value);
            made.add(record);
            return record;
        }

        void remove(String kind, String name) {
            put(kind, name, AccessRecord.NEVER, "");
        }

        void warn(String warning) {
            warnings.add(warning);
        }

        void requireRoomFor(int count) throws ApiException {
            store.requireRoomFor(count);
        }

        /**
         * A change that closes an open broker needs consent while any node has sessions.
         *
         * @param effect what it does to clients that come later
         * @param loss what the present sessions can lose
         */
        void closesBroker(boolean force, String effect, String loss) throws ApiException {
            int count =
                    force
                            ? 0
                            : sessions.askAll("").byNode().values().stream()
                                    .reduce(0, Integer::sum);
            if (count > 0) {
                throw new ApiException(
                        428,
                        "nothing was changed: %s. %s %s; repeat with --force (\"force\": true) if that is meant"
                                .formatted(
                                        effect,
                                        count == 1
                                                ? "1 session exists:"
                                                : count + " sessions exist:",
                                        loss));
            }
            warn(effect);
        }
    }
}
