package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.StoreException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The logs of one store and their manifest: a broker's own store, or a replicated slot while this
 * node leads it. Thread-safe.
 */
public final class TieredStore implements Logs {
    private static final int DELETIONS_PER_PASS = 256;

    private final Map<String, TieredLog> logs = new ConcurrentHashMap<>();
    private final Logs local;
    private final Manifest manifest;
    private final Offloader offloader;
    private final ObjectStore objects;
    private final TierMarker marker;
    private final ColdReads reads;

    TieredStore(
            Logs local,
            Manifest manifest,
            Offloader offloader,
            ObjectStore objects,
            ColdReads reads) {
        this.local = local;
        this.manifest = manifest;
        this.offloader = offloader;
        this.objects = objects;
        this.marker = new TierMarker(objects, manifest);
        this.reads = reads;
    }

    @Override
    public Log open(String name) {
        return logs.computeIfAbsent(name, this::load);
    }

    private TieredLog load(String name) {
        try {
            return new TieredLog(name, local.open(name), manifest, reads);
        } catch (IOException e) {
            throw new StoreException("cannot open log " + name + ": " + e.getMessage(), e);
        }
    }

    void addUsage(Map<String, ColdUsage> usage) {
        // A log that has moved between two stores is open in both.
        for (String name : logs.keySet()) {
            usage.merge(
                    name,
                    manifest.usage(name),
                    (old, own) -> own.equals(ColdUsage.NONE) ? old : own);
        }
    }

    TierMarker marker() {
        return marker;
    }

    int pendingDeletions() {
        return manifest.deletions().size();
    }

    void forgetDeletedLogs() {
        logs.values().removeIf(TieredLog::isDeleted);
    }

    /** Returns whether more work may be due. */
    boolean offload(long now) throws IOException {
        return offloader.offload(logs.values(), now);
    }

    /** Deletes objects unused since {@code latest} or earlier; returns whether more may be due. */
    boolean deleteUnused(long latest) throws IOException {
        for (TieredLog log : logs.values()) {
            manifest.trim(log.name(), log.start());
        }

        List<Deletion> due =
                manifest.deletions().stream()
                        .takeWhile(deletion -> deletion.since() <= latest)
                        .limit(DELETIONS_PER_PASS)
                        .toList();
        for (Deletion deletion : due) {
            if (deletion.trimmedTo() == Deletion.UPLOAD) {
                // If this store was restored, the upload went on, and later backups refer to it.
                manifest.postpone(deletion);
                continue;
            }
            marker.require();
            // The trim marker comes second, because a full bucket has no room for it before.
            objects.delete(deletion.key());
            if (deletion.trimmedTo() > 0) {
                TrimMarker.advance(objects, deletion.log(), deletion.trimmedTo());
            }
            manifest.deleted(deletion);
        }
        return !due.isEmpty();
    }
}
