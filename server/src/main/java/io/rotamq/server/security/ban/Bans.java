package io.rotamq.server.security.ban;

import io.rotamq.core.port.Authenticator.Result;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.api.ApiJson;
import io.rotamq.server.clock.SteadyClock;
import io.rotamq.server.net.AddressRange;
import io.rotamq.server.security.SecretFile;
import io.rotamq.server.text.TextFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * One node's bans, in a file of its data directory. Of two changes to one ban the later wins, so
 * nodes agree once they have merged each other's lists. Thread-safe; lookups take no lock.
 */
public final class Bans {
    /** The most bans in force; as many ended ones are remembered. */
    static final int LIMIT = 5_000;

    /** How long an ended ban is remembered, so that a returning node does not bring it back. */
    private static final Duration REMEMBERED = Duration.ofDays(30);

    private static final int MAX_MEBIBYTES = 64;

    private final @Nullable Path file;
    private volatile Snapshot current = new Snapshot(Map.of(), List.of());

    /** Whether the file lacks a change; guarded by this. */
    private boolean unsaved;

    /** The bans by key, and the prefix lengths of their addresses. */
    private record Snapshot(Map<String, Ban> bans, List<Integer> prefixes) {}

    private record Stored(@Nullable List<Ban> bans) {}

    private Bans(@Nullable Path file) {
        this.file = file;
    }

    /**
     * Reads the file, if it exists; with null, bans are kept in memory only.
     *
     * @throws IOException when it cannot be used; the message is for operators
     */
    public static Bans open(@Nullable Path file) throws IOException {
        Bans bans = new Bans(file);
        if (file != null && Files.exists(file)) {
            String problem = file + ": not a list of bans; delete the file to start without them";
            try {
                Stored stored =
                        ApiJson.MAPPER.readValue(TextFile.read(file, MAX_MEBIBYTES), Stored.class);
                if (stored == null || stored.bans() == null) {
                    throw new IOException(problem);
                }
                bans.current = bans.merged(stored.bans());
            } catch (JacksonException e) {
                throw new IOException(problem, e);
            }
        }
        return bans;
    }

    /** Null unless the client's identifier, user or address is banned. */
    public Result.@Nullable Refused refusal(Identity client) {
        Snapshot now = current;
        if (now.bans().isEmpty()) {
            return null;
        }
        List<String> keys = new ArrayList<>(List.of(Ban.key(Ban.CLIENT_ID, client.clientId())));
        if (client.username() != null) {
            keys.add(Ban.key(Ban.USER, client.username()));
        }
        AddressRange peer =
                now.prefixes().isEmpty()
                        ? null
                        : AddressRange.parse(client.connection().host().split("%", 2)[0]);
        if (peer != null) {
            now.prefixes()
                    .forEach(
                            prefix ->
                                    keys.add(
                                            Ban.key(
                                                    Ban.ADDRESS,
                                                    new AddressRange(peer.address(), prefix)
                                                            .toString())));
        }
        return keys.stream()
                .map(now.bans()::get)
                .filter(ban -> ban != null && isInForce(ban))
                .findFirst()
                .map(Bans::refusal)
                .orElse(null);
    }

    /** The operator's reason is not for the client. */
    private static Result.Refused refusal(Ban ban) {
        String until =
                ban.until() == Ban.FOREVER ? "" : " until " + Instant.ofEpochMilli(ban.until());
        return new Result.Refused(ReasonCode.BANNED, "the " + ban.kind() + " is banned" + until);
    }

    static boolean isInForce(Ban ban) {
        Clock clock = SteadyClock.SYSTEM;
        return clock.wallMillis() - clock.skippedSince(ban.changedAt()) < ban.until();
    }

    /** Includes the ended ones. */
    List<Ban> all() {
        return current.bans().values().stream().sorted(Ban.OLDEST_FIRST).toList();
    }

    /** The latest change, also of a ban that has ended. */
    @Nullable Ban find(String kind, String value) {
        return current.bans().get(Ban.key(kind, value));
    }

    /** Takes the changes that are later than its own, in memory; true if there were any. */
    synchronized boolean merge(Collection<Ban> changes) {
        Snapshot next = merged(changes);
        boolean changed = !next.bans().equals(current.bans());
        current = next;
        unsaved |= changed;
        return changed;
    }

    /** Writes the file if it lacks a change. */
    synchronized void save() throws IOException {
        if (unsaved && file != null) {
            SecretFile.write(
                    file,
                    ApiJson.MAPPER
                            .writerWithDefaultPrettyPrinter()
                            .writeValueAsString(new Stored(all())));
        }
        unsaved = false;
    }

    private Snapshot merged(Collection<Ban> changes) {
        Map<String, Ban> bans = new HashMap<>(current.bans());
        changes.forEach(ban -> bans.merge(ban.key(), ban, BinaryOperator.maxBy(Ban.OLDEST_FIRST)));
        long forgotten = SteadyClock.SYSTEM.wallMillisAgo(REMEMBERED.toMillis());
        bans.values().removeIf(ban -> Math.max(ban.until(), ban.changedAt()) < forgotten);
        bans.values().stream()
                .filter(ban -> !isInForce(ban))
                .sorted(Ban.OLDEST_FIRST.reversed())
                .skip(LIMIT)
                .toList()
                .forEach(ban -> bans.remove(ban.key()));
        List<Integer> prefixes =
                bans.values().stream()
                        .filter(ban -> Ban.ADDRESS.equals(ban.kind()))
                        .map(ban -> AddressRange.parse(ban.value()))
                        .filter(Objects::nonNull)
                        .map(AddressRange::prefix)
                        .distinct()
                        .toList();
        return new Snapshot(bans, prefixes);
    }
}
