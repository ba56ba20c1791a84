package io.rotamq.server.group.sharing;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.parser.Glob;
import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.port.Batch;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Persists runtime rules: one store entry each, keyed by the rule's two patterns.
 *
 * <pre>
 *     key    length of share (4), share, filter
 *     value  version (1), rank (8), then key and value of each setting: length (4), UTF-8
 * </pre>
 *
 * The rank increases with each change, because the newest rule is matched first. Not thread-safe.
 */
public final class StoredRules {
    /** For a broker without storage. */
    public static final StoredRules NONE = new StoredRules(null);

    private static final int VERSION = 1;

    private final @Nullable Store store;
    private long rank;

    public StoredRules(@Nullable Store store) {
        this.store = store;
    }

    private record Ranked(long rank, SharingRule rule) {}

    /** The stored rules, oldest first. */
    List<SharingRule> read() {
        if (store == null) {
            return List.of();
        }
        List<Ranked> all = new ArrayList<>();
        store.forEach(Kind.RULE, (key, value) -> all.add(read(value)));
        all.sort(Comparator.comparingLong(Ranked::rank));
        rank = all.isEmpty() ? 0 : all.getLast().rank();
        return all.stream().map(Ranked::rule).toList();
    }

    /** Returns once the rule is committed. */
    void put(SharingRule rule) {
        Batch batch = new Batch();
        put(batch, rule);
        write(batch);
    }

    /**
     * Replaces the stored rules asynchronously. Both lists are oldest first.
     *
     * @param failure called on a thread of the store if the write fails
     */
    void replace(List<SharingRule> before, List<SharingRule> now, Consumer<String> failure) {
        if (store == null) {
            return;
        }
        Batch batch = new Batch();
        for (SharingRule rule : before) {
            delete(batch, rule.share(), rule.filter());
        }
        now.forEach(rule -> put(batch, rule));
        store.write(
                batch,
                new Store.Commit() {
                    @Override
                    public void committed() {
                        // Nothing waits for it: etcd already has the rules.
                    }

                    @Override
                    public void failed(Store.Failure why) {
                        failure.accept(why.message());
                    }
                });
    }

    private void put(Batch batch, SharingRule rule) {
        key(batch.put(Kind.RULE), rule.share(), rule.filter());
        batch.value().u8(VERSION).u64(++rank);
        RuleRecord.encode(rule).forEach((name, text) -> text(text(batch, name), text));
        batch.end();
    }

    void delete(Glob share, Glob filter) {
        Batch batch = new Batch();
        delete(batch, share, filter);
        write(batch);
    }

    private static void delete(Batch batch, Glob share, Glob filter) {
        key(batch.delete(Kind.RULE), share, filter);
        batch.end();
    }

    private static void key(Batch batch, Glob share, Glob filter) {
        text(batch, share.pattern()).utf8(filter.pattern());
    }

    private static Batch text(Batch batch, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return batch.u32(bytes.length).bytes(bytes);
    }

    /** Decodes the value of an entry of the kind RULE. */
    public static SharingRule rule(byte[] value) {
        return read(value).rule();
    }

    private static Ranked read(byte[] value) {
        ByteBuffer in = ByteBuffer.wrap(value);
        try {
            int version = in.get();
            if (version != VERSION) {
                throw new StoreException("a rule has format " + version + ": use a newer RotaMQ");
            }
            long rank = in.getLong();
            Map<String, String> texts = new LinkedHashMap<>();
            while (in.hasRemaining()) {
                String name = text(in);
                texts.put(name, text(in));
            }
            return new Ranked(rank, RuleRecord.decode(texts));
        } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
            throw new StoreException("a stored rule is damaged: restore a backup", e);
        } catch (ConfigurationException e) {
            throw new StoreException("a stored rule: " + e.getMessage(), e);
        }
    }

    private static String text(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new StoreException("a stored rule is damaged: restore a backup");
        }
        byte[] text = new byte[length];
        in.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }

    private void write(Batch batch) {
        if (store == null) {
            return;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        store.write(
                batch,
                new Store.Commit() {
                    @Override
                    public void committed() {
                        done.complete(null);
                    }

                    @Override
                    public void failed(Store.Failure failure) {
                        done.completeExceptionally(
                                new StoreException(
                                        "the rule cannot be stored: " + failure.message()));
                    }
                });
        try {
            done.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof StoreException failed ? failed : e;
        }
    }
}
