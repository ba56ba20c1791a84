package io.rotamq.cluster;

import io.rotamq.cluster.etcd.EtcdClient;
import io.rotamq.cluster.etcd.EtcdCounters;
import io.rotamq.cluster.etcd.EtcdListing;
import io.rotamq.cluster.etcd.EtcdOptions;
import io.rotamq.cluster.etcd.EtcdOptions.Endpoint;
import io.rotamq.cluster.tls.ReloadingSslContext;
import io.rotamq.core.cluster.registry.Registry;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The {@link Registry} on etcd: sets up an {@link EtcdClient} and its TLS from the settings. */
public final class EtcdRegistry implements Registry, AutoCloseable {
    private final EtcdCounters counters = new EtcdCounters();
    private final @Nullable ReloadingSslContext tls;
    private final EtcdOptions options;
    private final EtcdClient client;

    /**
     * Does not connect before {@link #watch}.
     *
     * @throws IllegalArgumentException if the TLS files are unusable
     */
    public EtcdRegistry(EtcdSettings settings) {
        options = settings.options();
        tls =
                options.endpoints().stream().anyMatch(Endpoint::encrypted)
                        ? tls(settings.tls())
                        : null;
        client = new EtcdClient(options, tls, counters);
    }

    private static ReloadingSslContext tls(EtcdSettings.@Nullable Tls files) {
        try {
            return files == null
                    ? ReloadingSslContext.forClient("etcd", null, null, null, null)
                    : ReloadingSslContext.forClient(
                            "etcd", files.ca(), files.certificate(), files.key(), files.password());
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    /**
     * Validates the certificate files without changing anything; the result puts them in use.
     *
     * @throws IOException if they are unusable
     */
    public Runnable prepareReload() throws IOException {
        return tls == null ? () -> {} : tls.prepareReload();
    }

    /** As {@link EtcdListing#read}. It may be called before {@link #watch}. */
    public Optional<List<Entry>> list(String beginning) {
        return EtcdListing.read(options, tls, beginning);
    }

    @Override
    public void watch(Watcher watcher) {
        client.watch(watcher);
    }

    @Override
    public void write(Write write, Answer answer) {
        client.write(write, answer);
    }

    @Override
    public void read(String key, Reading reading) {
        client.read(key, reading);
    }

    @Override
    public State state() {
        return client.state();
    }

    @Override
    public @Nullable String writeRefusal() {
        return client.writeRefusal();
    }

    /** The current statistics; any thread. */
    public RegistryStatistics statistics() {
        return new RegistryStatistics(
                counters.writes.get(),
                counters.conflicts.get(),
                counters.failures.get(),
                counters.readings.get(),
                counters.batches.get(),
                counters.requests.get(),
                counters.snapshots.get(),
                counters.connections.get(),
                counters.leasesLost.get(),
                counters.waiting.get(),
                counters.watchLag(),
                counters.revision.get(),
                counters.lease.get(),
                counters.endpoint);
    }

    /** Finishes the queued requests and revokes the lease; blocks until that is done. */
    @Override
    public void close() {
        client.close();
    }
}
