package io.rotamq.storage.cold;

import io.rotamq.core.port.Log;
import io.rotamq.core.port.Store;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves records to the object store: uploads a segment, commits its manifest entry, then trims the
 * local log. A crash after any step loses nothing. The last record always stays local, so that a
 * log opens during an outage. Owned by the maintenance thread.
 */
final class Offloader {
    private final Store store;
    private final Manifest manifest;
    private final ObjectStore objects;
    private final TierMarker marker;
    private final TierPolicy policy;
    private final RecordFormat format;
    private final TierStatus status;

    /** Retried with identical content, since an attempt that timed out may still complete later. */
    private @Nullable Upload unfinished;

    private record Upload(TieredLog log, SegmentWriter.Sealed sealed, Deletion rollback) {}

    Offloader(
            Store store,
            Manifest manifest,
            ObjectStore objects,
            TierPolicy policy,
            RecordFormat format,
            TierStatus status) {
        this.store = store;
        this.manifest = manifest;
        this.objects = objects;
        this.marker = new TierMarker(objects, manifest);
        this.policy = policy;
        this.format = format;
        this.status = status;
    }

    /**
     * Offloads at most one segment per log, so that none starves; returns whether there was any.
     */
    boolean offload(Collection<TieredLog> logs, long now) throws IOException {
        if (unfinished != null) {
            finish(unfinished);
        }
        boolean any = false;
        for (TieredLog log : logs) {
            SegmentWriter.Sealed sealed =
                    log.owner() > 0 && policy.logs().test(log.name()) ? sealIfDue(log, now) : null;
            if (sealed != null) {
                unfinished = new Upload(log, sealed, manifest.beginUpload(sealed.segment()));
                finish(unfinished);
                any = true;
            }
        }
        return any;
    }

    private void finish(Upload upload) throws IOException {
        Segment segment = upload.sealed().segment();
        if (segment.end() > upload.log().start()) {
            marker.require();
            objects.put(segment.key(), upload.sealed().content());
            // Again, since the volume may have been unmounted just before the upload.
            marker.require();
            status.transferred(TierOperation.UPLOAD, segment.bytes());
        }
        // The manifest of a log that is moving to another store has been read already.
        TieredLog log = upload.log();
        manifest.commitUpload(
                segment, upload.rollback(), () -> log.owner() > 0 ? log.start() : Long.MAX_VALUE);
        unfinished = null;
        trimLocal(log, segment.end());
    }

    private static void trimLocal(TieredLog log, long to) throws IOException {
        if (!log.isDeleted() && log.owner() > 0) {
            Blocking.call(answer -> log.local().trim(log.owner(), to, answer));
        }
    }

    private SegmentWriter.@Nullable Sealed sealIfDue(TieredLog log, long now) throws IOException {
        Log.Entry first = localRecord(log, 0);
        long offloaded = Math.max(manifest.end(log.name()), log.start());
        if (first != null && first.offset() < offloaded) {
            trimLocal(log, offloaded); // a crash came between commit and trim
            first = localRecord(log, offloaded);
        }
        if (first == null || first.offset() >= log.end() - 1) {
            return null;
        }
        Log.Entry last = localRecord(log, log.end() - 1);
        return last != null && isDue(first.record(), last.record(), now)
                ? seal(log, first.offset(), last.offset())
                : null;
    }

    private boolean isDue(byte[] first, byte[] last, long now) {
        long bytes = format.position().applyAsLong(last) - format.position().applyAsLong(first);
        long keep = store.state() instanceof Store.State.NearlyFull ? 0 : policy.localBytes();
        return bytes - keep >= policy.segmentBytes()
                || now - format.time().applyAsLong(first) >= policy.localAge().toMillis();
    }

    /** Null if retention trims the records while they are being read. */
    private SegmentWriter.@Nullable Sealed seal(TieredLog log, long from, long limit)
            throws IOException {
        SegmentWriter writer = new SegmentWriter(from);
        BooleanSupplier hasRoom =
                () -> writer.end() < limit && writer.bytes() < policy.segmentBytes();
        while (hasRoom.getAsBoolean()) {
            List<Log.Entry> page =
                    Blocking.read(log.local(), writer.end(), Integer.MAX_VALUE).entries();
            if (page.isEmpty() || page.getFirst().offset() != writer.end()) {
                return null;
            }
            for (int i = 0; i < page.size() && hasRoom.getAsBoolean(); i++) {
                writer.add(page.get(i).record());
            }
        }
        return writer.seal(log.name(), UUID.randomUUID().getLeastSignificantBits());
    }

    private static Log.@Nullable Entry localRecord(TieredLog log, long from) throws IOException {
        List<Log.Entry> entries = Blocking.read(log.local(), from, 1).entries();
        return entries.isEmpty() ? null : entries.getFirst();
    }
}
