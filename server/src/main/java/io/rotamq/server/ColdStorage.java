package io.rotamq.server;

import io.rotamq.api.MetricsSink;
import io.rotamq.config.settings.ColdLocation;
import io.rotamq.config.settings.ColdTierSettings;
import io.rotamq.core.cluster.replica.Slots;
import io.rotamq.core.port.Logs;
import io.rotamq.core.port.Store;
import io.rotamq.core.port.StoreException;
import io.rotamq.core.stream.model.StreamRecord;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.stream.lifecycle.TieredSlots;
import io.rotamq.storage.cold.ColdTier;
import io.rotamq.storage.cold.ColdUsage;
import io.rotamq.storage.cold.DirectoryObjectStore;
import io.rotamq.storage.cold.ObjectStore;
import io.rotamq.storage.cold.RecordFormat;
import io.rotamq.storage.cold.S3ObjectStore;
import io.rotamq.storage.cold.TierOperation;
import io.rotamq.storage.cold.TierPolicy;
import io.rotamq.storage.cold.TierStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Wires the cold tier from its settings and reports its metrics. Thread-safe. */
final class ColdStorage implements AutoCloseable {
    private static final Duration S3_TIMEOUT = Duration.ofSeconds(10);
    private static final RecordFormat STREAM_RECORDS =
            new RecordFormat(
                    record -> new StreamRecord(0, record).time(),
                    record -> new StreamRecord(0, record).position());

    private final Logs local;
    private final @Nullable ColdTier tier;
    private volatile @Nullable TieredSlots slots;

    private ColdStorage(Logs local, @Nullable ColdTier tier) {
        this.local = local;
        this.tier = tier;
    }

    /**
     * Starts the cold tier if one is configured. An unreachable bucket does not prevent that.
     *
     * @throws StoreException if the store needs a cold tier and has none, or its directory cannot
     *     be created
     */
    static ColdStorage open(Store store, Logs local, ColdTierSettings settings) {
        List<String> offloaded =
                ColdUsage.byLog(visitor -> store.forEach(Store.Kind.META, visitor))
                        .keySet()
                        .stream()
                        .map(ColdStorage::streamOf)
                        .distinct()
                        .toList();
        ColdLocation location = settings.location();
        if (location == null && !offloaded.isEmpty()) {
            throw new StoreException(
                    "the streams "
                            + offloaded
                            + " have messages in a cold tier, but neither storage.cold.directory"
                            + " nor storage.cold.s3.bucket is set");
        }
        if (location == null) {
            return new ColdStorage(local, null);
        }
        ObjectStore objects =
                switch (location) {
                    case ColdLocation.Directory(Path path) -> directory(path, offloaded.isEmpty());
                    case ColdLocation.S3 s3 -> bucket(s3);
                };
        ColdTier tier =
                new ColdTier(
                        store,
                        local,
                        objects,
                        policy(settings),
                        STREAM_RECORDS,
                        SteadyClock.SYSTEM);
        tier.start();
        return new ColdStorage(local, tier);
    }

    private static TierPolicy policy(ColdTierSettings settings) {
        return new TierPolicy(
                log -> settings.offloads(streamOf(log)),
                settings.segmentSize(),
                settings.localSize(),
                settings.localAge(),
                settings.deleteDelay(),
                settings.cache());
    }

    /** A directory that should hold segments is not recreated: its volume may be unmounted. */
    private static ObjectStore directory(Path path, boolean create) {
        try {
            return new DirectoryObjectStore(create ? Files.createDirectories(path) : path);
        } catch (IOException e) {
            throw new StoreException(
                    "storage.cold.directory: " + path + " is not a directory and cannot be created",
                    e);
        }
    }

    private static ObjectStore bucket(ColdLocation.S3 s3) {
        return new S3ObjectStore(
                new S3ObjectStore.Bucket(s3.bucket(), s3.prefix(), s3.endpoint(), s3.region()),
                s3.accessKey().isEmpty()
                        ? null
                        : new S3ObjectStore.Credentials(s3.accessKey(), s3.secretKey()),
                S3_TIMEOUT);
    }

    /** Logs are named {@code STREAM-ID/PARTITION}. */
    private static String streamOf(String log) {
        return log.substring(0, log.lastIndexOf('-'));
    }

    /** The logs for streams: tiered if there is a cold tier. */
    Logs logs() {
        return tier == null ? local : tier;
    }

    /** The same for a cluster; called once. */
    Slots extend(Slots replicated) {
        TieredSlots tiered = new TieredSlots(replicated, tier);
        slots = tiered;
        return tiered;
    }

    /** What is wrong now; empty if nothing is. */
    String problem() {
        if (tier != null) {
            return tier.status().problem();
        }
        TieredSlots tiered = slots;
        return tiered == null ? "" : tiered.problem();
    }

    void collect(MetricsSink sink) {
        if (tier == null) {
            return;
        }
        Map<String, ColdUsage> streams = new TreeMap<>();
        tier.usage().forEach((log, usage) -> streams.merge(streamOf(log), usage, ColdUsage::plus));
        streams.forEach((name, usage) -> {
            MetricsSink ofStream = sink.with("stream", name);
            ofStream.gauge("rotamq_cold_segments", "Segments in the cold tier", usage.segments());
            ofStream.gauge("rotamq_cold_bytes", "Bytes in the cold tier", usage.bytes());
        });
        sink.gauge(
                "rotamq_cold_pending_deletions",
                "Unused objects not yet deleted",
                tier.pendingDeletions());
        collectStatus(sink, tier.status());
    }

    private static void collectStatus(MetricsSink sink, TierStatus status) {
        sink.gauge(
                "rotamq_cold_healthy",
                "0 while operations of the cold tier fail",
                status.problem().isEmpty() ? 1 : 0);
        sink.counter(
                "rotamq_cold_uploaded_bytes_total",
                "Bytes of segments uploaded",
                status.bytes(TierOperation.UPLOAD));
        sink.counter(
                "rotamq_cold_downloaded_bytes_total",
                "Bytes of segments downloaded",
                status.bytes(TierOperation.READ));
        for (TierOperation operation : TierOperation.values()) {
            sink.with("operation", operation.label())
                    .counter(
                            "rotamq_cold_failures_total",
                            "Failed operations of the cold tier",
                            status.failures(operation));
        }
    }

    @Override
    public void close() {
        if (tier != null) {
            tier.close();
        }
    }
}
