package io.rotamq.server.security.ban;

import io.rotamq.api.ApiJson;
import io.rotamq.core.port.Authenticator.Result;
import io.rotamq.core.port.Clock;
import io.rotamq.core.port.Identity;
import io.rotamq.core.port.LoginRemedy;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.text.TextFile;
import io.rotamq.mqtt.ReasonCode;
import io.rotamq.server.listener.AddressRange;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
import io.rotamq.server.security.record.AccessStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;

/** The bans among the access records, and whom they refuse. Thread-safe; lookups take no lock. */
public final class Bans {
    /** The most bans in force. */
    static final int LIMIT = 5_000;

    private static final Logger LOG = LoggerFactory.getLogger(Bans.class);
    private static final int MAX_MEBIBYTES = 64;

    private final AccessStore store;
    private final AccessRecords records;

    /** The prefix lengths of the banned addresses. */
    private volatile List<Integer> prefixes = List.of();

    private record Stored(@Nullable List<Ban> bans) {}

    /** Before anything that looks bans up when the records change. */
    public Bans(AccessStore store) {
        this.store = store;
        this.records = store.records();
        records.listen((changed, _) -> {
            if (changed.stream().anyMatch(each -> each.kind().equals(AccessRecord.BAN))) {
                indexPrefixes();
            }
        });
    }

    private void indexPrefixes() {
        prefixes =
                records.entries(AccessRecord.BAN)
                        .map(Ban::of)
                        .filter(ban -> Ban.ADDRESS.equals(ban.kind()))
                        .map(ban -> AddressRange.parse(ban.value()))
                        .filter(Objects::nonNull)
                        .map(AddressRange::prefix)
                        .distinct()
                        .toList();
    }

    /**
     * Moves the bans out of the file in which earlier releases kept them, if it exists.
     *
     * @throws IOException when it cannot be used; the message is for operators
     */
    public void importFile(Path file) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        String problem = file + ": not a list of bans; delete the file to start without them";
        try {
            Stored stored =
                    ApiJson.MAPPER.readValue(TextFile.read(file, MAX_MEBIBYTES), Stored.class);
            if (stored == null || stored.bans() == null) {
                throw new IOException(problem);
            }
            records.merge(stored.bans().stream().map(ban -> ban.toRecord("")).toList());
        } catch (JacksonException e) {
            throw new IOException(problem, e);
        }
        var _ = store.saved().thenRun(() -> delete(file));
    }

    private static void delete(Path file) {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            LOG.warn("The bans are in the store now; delete {}: {}", file, FileErrors.cause(e));
        }
    }

    /** Null unless the client's identifier, user or address is banned. */
    public Result.@Nullable Refused refusal(Identity client) {
        if (!records.isUsed(AccessRecord.BAN)) {
            return null;
        }
        return keysOf(client, prefixes).stream()
                .map(this::find)
                .filter(ban -> ban != null && isInForce(ban))
                .findFirst()
                .map(Bans::refusal)
                .orElse(null);
    }

    /** The keys of the bans that would apply to a client, given the lengths of their prefixes. */
    static List<String> keysOf(Identity client, List<Integer> lengths) {
        List<String> keys = new ArrayList<>(List.of(Ban.key(Ban.CLIENT_ID, client.clientId())));
        if (client.username() != null) {
            keys.add(Ban.key(Ban.USER, client.username()));
        }
        AddressRange peer =
                lengths.isEmpty()
                        ? null
                        : AddressRange.parse(client.connection().host().split("%", 2)[0]);
        if (peer != null) {
            for (int length : lengths) {
                keys.add(Ban.key(Ban.ADDRESS, new AddressRange(peer.address(), length).toString()));
            }
        }
        return keys;
    }

    /** The operator's reason is not for the client. */
    private static Result.Refused refusal(Ban ban) {
        String until =
                ban.until() == Ban.FOREVER ? "" : " until " + Instant.ofEpochMilli(ban.until());
        return new Result.Refused(
                ReasonCode.BANNED, "the " + ban.kind() + " is banned" + until, LoginRemedy.BAN);
    }

    static boolean isInForce(Ban ban) {
        Clock clock = SteadyClock.SYSTEM;
        return clock.wallMillis() - clock.skippedSince(ban.changedAt()) < ban.until();
    }

    /** Includes the ended ones. */
    List<Ban> all() {
        return records.entries(AccessRecord.BAN).map(Ban::of).sorted(Ban.OLDEST_FIRST).toList();
    }

    /** The latest change, also of a ban that has ended. */
    @Nullable Ban find(String key) {
        AccessRecord record = records.find(AccessRecord.BAN, key);
        return record == null ? null : Ban.of(record);
    }

    public long inForce() {
        return records.entries(AccessRecord.BAN).map(Ban::of).filter(Bans::isInForce).count();
    }
}
