package io.rotamq.core.stream.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.Streams;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.SlotMap;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.core.stream.model.StreamException;
import io.rotamq.core.stream.peer.Decoder;
import io.rotamq.core.stream.peer.Encoder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * All definitions of a cluster as one value, so that a compare-and-set keeps the rules between
 * streams.
 *
 * @param origin tells unrelated catalogs apart; 0 before the first declaration
 * @param number rises with each change, also across a loss of the registry's data
 * @param records includes deleted streams until their logs are gone
 */
public record CatalogVersion(long origin, long number, long lastId, List<CatalogRecord> records) {
    public static final CatalogVersion NONE = new CatalogVersion(0, 0, 0, List.of());

    /** Of the registry's entry, and of each node's copy in its store. */
    public static final String KEY = "stream-catalog";

    private static final int FORMAT = 1;

    /** A node's copy. */
    public static CatalogVersion stored(Store store) {
        List<CatalogVersion> found = new ArrayList<>(List.of(NONE));
        byte[] wanted = KEY.getBytes(UTF_8);
        store.forEach(
                Store.Kind.META,
                (key, value) -> {
                    if (Arrays.equals(key, wanted)) {
                        found.add(decode(new String(value, UTF_8)));
                    }
                });
        return found.getLast();
    }

    /** Throws {@link StoreException} if the text is damaged or of a newer format. */
    public static CatalogVersion decode(String text) {
        return decode(text, CatalogRecord::decode);
    }

    public static CatalogVersion decode(String text, Function<byte[], CatalogRecord> record) {
        try {
            Decoder in = new Decoder(Base64.getDecoder().decode(text));
            if (in.number() != FORMAT) {
                throw new StoreException("the entry " + KEY + " has a newer format");
            }
            return new CatalogVersion(
                    in.number(), in.number(), in.number(), in.list(() -> record.apply(in.bytes())));
        } catch (IllegalArgumentException e) {
            throw new StoreException("the entry " + KEY + " is damaged", e);
        }
    }

    public String encode() {
        Encoder out = new Encoder().number(FORMAT).number(origin).number(number).number(lastId);
        return Base64.getEncoder()
                .encodeToString(out.list(records, each -> out.bytes(each.encode())).toBytes());
    }

    public Catalog catalog() {
        return new Catalog(
                records.stream()
                        .filter(each -> !each.deleted())
                        .map(CatalogRecord::stream)
                        .toList());
    }

    /** Checks and applies a change; this version if it changes nothing. */
    public CatalogVersion apply(Streams.Change change, long wallMillis) throws StreamException {
        Catalog before = catalog();
        AtomicLong ids = new AtomicLong(Math.max(lastId, wallMillis - 1));
        return with(change.apply(before).resolve(before, ids::incrementAndGet));
    }

    /** The successor with these streams, which keep their identifiers. */
    public CatalogVersion with(Catalog after) {
        if (after.streams().equals(catalog().streams())) {
            return this;
        }
        Map<Long, CatalogRecord> next = new TreeMap<>();
        records.forEach(
                each -> next.put(each.stream().id(), new CatalogRecord(each.stream(), true)));
        after.streams().forEach(each -> next.put(each.id(), new CatalogRecord(each, false)));
        long highest =
                after.streams().stream()
                        .mapToLong(StreamDefinition::highestId)
                        .reduce(lastId, Math::max);
        return new CatalogVersion(
                origin == 0 ? highest : origin, number + 1, highest, List.copyOf(next.values()));
    }

    /** Forgets a deleted stream. */
    public CatalogVersion purge(long stream) {
        List<CatalogRecord> left =
                records.stream()
                        .filter(each -> !each.deleted() || each.stream().id() != stream)
                        .toList();
        return left.size() == records.size()
                ? this
                : new CatalogVersion(origin, number + 1, lastId, left);
    }

    /** The streams of which a partition has left its slot since an earlier version. */
    public List<String> releasedSince(CatalogVersion earlier) {
        return catalog().streams().stream()
                .filter(now ->
                        earlier.records.stream()
                                .map(CatalogRecord::stream)
                                .anyMatch(
                                        then -> then.id() == now.id() && moves(then) != moves(now)))
                .map(StreamDefinition::name)
                .toList();
    }

    private static int moves(StreamDefinition stream) {
        return stream.slots().places().stream().mapToInt(SlotMap.Place::moves).sum();
    }

    boolean succeeds(CatalogVersion other) {
        return number > other.number && (origin == other.origin || other.origin == 0);
    }
}
