package io.rotamq.core.session.lifecycle;

import io.rotamq.core.connection.client.Refusal;
import io.rotamq.core.port.Authenticator;
import io.rotamq.core.port.EventType;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.core.port.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.stream.Stream;

/**
 * The latest refusals of the clients that were refused last. They are kept apart from sessions, so
 * they outlast a clean one and cost the others nothing. Owned by one shard.
 */
public final class RecentRefusals {
    private static final int MAX_CLIENTS = 256;
    private static final int MAX_PER_CLIENT = 10;
    private static final int MAX_TEXT = 200;

    /** Separate, so that clients without a login cannot displace the others' refusals. */
    private final SequencedMap<String, List<Refusal>> logins = new LinkedHashMap<>();

    private final SequencedMap<String, List<Refusal>> requests = new LinkedHashMap<>();

    /** Takeovers and keep alive timeouts, of which a fleet has many. */
    private final SequencedMap<String, List<Refusal>> routine = new LinkedHashMap<>();

    void add(long time, Operation operation, EventType event, Identity client, Object detail) {
        Map<String, String> fields = new HashMap<>();
        client.logFields((name, value) -> fields.put(name, shortened(value)));
        String clientId = fields.getOrDefault("client", "");
        String user = fields.get("user");
        String text = shortened(detail.toString());
        LoginRemedy remedy =
                detail instanceof Authenticator.Result.Refused login ? login.remedy() : null;
        String reason = event.reason().isEmpty() ? event.name() : event.reason();
        List<Refusal> refusals = touch(clientsOf(operation, event), clientId);
        long count = 1;
        for (int i = 0; i < refusals.size(); i++) {
            Refusal earlier = refusals.get(i);
            // The detail of a takeover has a new port each time.
            if ((!event.warning() || earlier.detail().equals(text))
                    && earlier.reason().equals(reason)
                    && earlier.operation().equals(operation.label())
                    && Objects.equals(earlier.username(), user)) {
                count += refusals.remove(i).count();
                break;
            }
        }
        refusals.addFirst(
                new Refusal(
                        time,
                        operation.label(),
                        clientId,
                        user,
                        fields.get("address"),
                        reason,
                        text,
                        count,
                        remedy == null ? null : remedy.text()));
        if (refusals.size() > MAX_PER_CLIENT) {
            refusals.removeLast();
        }
    }

    private SequencedMap<String, List<Refusal>> clientsOf(Operation operation, EventType event) {
        if (operation == Operation.CONNECT) {
            return logins;
        }
        return event.warning() ? requests : routine;
    }

    private static List<Refusal> touch(
            SequencedMap<String, List<Refusal>> clients, String clientId) {
        List<Refusal> refusals =
                Objects.requireNonNullElseGet(clients.get(clientId), ArrayList::new);
        clients.putLast(clientId, refusals);
        if (clients.size() > MAX_CLIENTS) {
            clients.pollFirstEntry();
        }
        return refusals;
    }

    /** Each client's refusals are newest first. */
    public List<Refusal> all() {
        return Stream.of(requests, logins, routine)
                .flatMap(clients -> clients.values().stream())
                .flatMap(List::stream)
                .toList();
    }

    public List<Refusal> of(String clientId) {
        return Stream.of(requests, logins, routine)
                .flatMap(clients -> clients.getOrDefault(shortened(clientId), List.of()).stream())
                .toList();
    }

    private static String shortened(String text) {
        if (text.length() <= MAX_TEXT) {
            return text;
        }
        boolean splitsPair = Character.isLowSurrogate(text.charAt(MAX_TEXT));
        return text.substring(0, splitsPair ? MAX_TEXT - 1 : MAX_TEXT) + "…";
    }
}
