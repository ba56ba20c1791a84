package io.rotamq.server.doctor;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.config.sharing.SharingRule;
import io.rotamq.core.port.Store.Kind;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.store.RetainedRecord;
import io.rotamq.core.store.SessionRecord;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.core.stream.CatalogRecord;
import io.rotamq.core.stream.catalog.CatalogVersion;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.formats.jni.UnpackedLibraries;
import io.rotamq.server.group.sharing.StoredRules;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.record.AccessRecords;
import io.rotamq.server.security.record.StoredRecords;
import io.rotamq.storage.StoreView;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * What the upgrade steps ask of a node's store. Every node of a cluster has a copy of the streams,
 * rules, users and retained messages, but only its own sessions.
 */
final class StoredState {
    final List<Session> sessions = new ArrayList<>();
    final List<SharingRule> sharingRules = new ArrayList<>();
    final AccessRecords access = new AccessRecords(SteadyClock.SYSTEM);
    final List<String> retainedWithControls = new ArrayList<>();
    Catalog catalog = new Catalog(List.of());
    long retainedMessages;
    long retainedBytes;

    record Session(SessionRecord record, List<SubscriptionRecord> subscriptions) {
        boolean isOffline() {
            return record.offlineSince() != SessionRecord.CONNECTED;
        }

        String describe() {
            return "the session " + record.clientId();
        }
    }

    /** Changes no file, and works while a broker has the store. Throws {@link StoreException}. */
    static StoredState read(Path directory) {
        StoredState state = new StoredState();
        try (StoreView store = StoreView.open(directory)) {
            UnpackedLibraries.delete();
            state.catalog = catalog(store, CatalogRecord::decodeAsStored);
            state.readSessions(store);
            state.access.merge(StoredRecords.read(visitor -> store.forEach(Kind.META, visitor)));
            store.forEach(Kind.RULE, (_, value) -> state.sharingRules.add(StoredRules.rule(value)));
            store.forEach(Kind.RETAINED, (key, value) -> state.countRetained(key, value));
        }
        return state;
    }

    /** A standalone broker has a record for each stream, and a node a copy of the cluster's. */
    static Catalog catalog(StoreView store, Function<byte[], CatalogRecord> decoder) {
        byte[] ofCluster = CatalogVersion.KEY.getBytes(UTF_8);
        List<CatalogRecord> records = new ArrayList<>();
        store.forEach(
                Kind.META,
                (key, value) -> {
                    if (Arrays.equals(key, ofCluster)) {
                        String text = new String(value, UTF_8);
                        records.addAll(CatalogVersion.decode(text, decoder).records());
                    } else if (CatalogRecord.read(key, value).isPresent()) {
                        records.add(decoder.apply(value));
                    }
                });
        return new Catalog(
                records.stream()
                        .filter(each -> !each.deleted())
                        .map(CatalogRecord::stream)
                        .toList());
    }

    private void readSessions(StoreView store) {
        Map<Long, List<SubscriptionRecord>> bySession = new HashMap<>();
        store.forEach(
                Kind.SUBSCRIPTION,
                (key, value) -> {
                    SubscriptionRecord read = SubscriptionRecord.read(key, value);
                    bySession.computeIfAbsent(read.session(), _ -> new ArrayList<>()).add(read);
                });
        store.forEach(
                Kind.SESSION,
                (key, value) -> {
                    SessionRecord read = SessionRecord.read(key, value);
                    if (read.expiry() != 0) {
                        sessions.add(
                                new Session(read, bySession.getOrDefault(read.id(), List.of())));
                    }
                });
    }

    private void countRetained(byte[] key, byte[] value) {
        if (RetainedRecord.read(value).isTombstone()) {
            return;
        }
        retainedMessages++;
        retainedBytes += key.length + value.length;
        String topic = new String(key, UTF_8);
        if (hasControls(topic)) {
            retainedWithControls.add(topic);
        }
    }

    static boolean hasControls(String text) {
        return text.chars().anyMatch(Character::isISOControl);
    }
}
