package io.rotamq.core.worker.lease;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.core.plaingroup.strategy.Rendezvous;
import io.rotamq.core.worker.lease.LeaseReport.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.stream.Stream;

/**
 * The workers that may have jobs of one partition under a lease. They are stored with its cursor,
 * and their jobs are not: the next leader waits until each has claimed those, or has run out.
 */
public final class PartitionLeases {
    /** Without a lease, a connected worker's node still needs time to report to a new leader. */
    private static final long MIN_CLAIM_MILLIS = 1_000;

    /** After so many intervals without a report, the worker's node counts as gone. */
    private static final int MISSED_REPORTS = 3;

    private static final long NEVER = Long.MIN_VALUE;

    private final Map<Long, Lease> leases = new LinkedHashMap<>();

    /** Part of each job's name; 0 until there is a lease. */
    private long generation;

    private long revision;

    private static final class Lease {
        final String clientId;
        long duration;

        /** Stored, so that the next leader takes no report of an earlier one for the claim. */
        long connection;

        boolean stored;

        /** Its worker may be running jobs until then. */
        long promisedUntil = NEVER;

        /** Its worker counts as connected until then. */
        long connectedUntil = NEVER;

        /** The partition waits until then for its worker to name all its jobs. */
        long awaitedUntil = NEVER;

        Lease(String clientId) {
            this.clientId = clientId;
        }
    }

    /**
     * A worker without a connection.
     *
     * @param millisLeft until its jobs go to others
     */
    public record OfflineWorker(long worker, String clientId, long millisLeft) {}

    /** A dispatcher begins that knows of no running job. */
    public void awaitClaims(long now) {
        for (Lease lease : leases.values()) {
            lease.awaitedUntil = now + Math.max(lease.duration, MIN_CLAIM_MILLIS);
            if (lease.promisedUntil == NEVER) {
                lease.promisedUntil = lease.awaitedUntil;
            }
        }
    }

    /** Makes the names of all jobs invalid that have been sent. */
    public void voidNames() {
        if (generation != 0) {
            generation = Rendezvous.mix(generation + 1) | 1;
            leases.values().forEach(lease -> lease.stored = false);
            revision++;
        }
    }

    /** The part of a job's name that only this cursor accepts, and only from that worker. */
    public long tag(long worker, long streamId) {
        return Rendezvous.mix(Rendezvous.mix(generation ^ worker) + streamId) >>> Short.SIZE;
    }

    /**
     * False if the report is of a connection that another has replaced.
     *
     * @param unique differs from all values that earlier cursors of the group were given
     */
    public boolean renew(LeaseReport report, long now, long unique) {
        Lease lease =
                leases.computeIfAbsent(report.id().worker(), _ -> new Lease(report.clientId()));
        if (report.id().connection() < lease.connection) {
            return false;
        }
        generation = generation == 0 ? unique | 1 : generation;
        LeaseReport.Term term = report.term();
        lease.stored &= lease.connection == report.id().connection();
        lease.connection = report.id().connection();
        lease.promisedUntil =
                report.state() == State.RELEASED
                        ? now
                        : Math.max(lease.promisedUntil, now - term.silence() + term.duration());
        lease.connectedUntil =
                report.state() == State.CONNECTED ? now + MISSED_REPORTS * term.interval() : NEVER;
        // A longer lease that was promised earlier stays stored until it has passed.
        boolean shortened =
                term.duration() < lease.duration && lease.promisedUntil <= now + term.duration();
        if (term.duration() > lease.duration || shortened) {
            lease.duration = term.duration();
            revision++;
        }
        revision += lease.stored ? 0 : 1;
        return true;
    }

    public boolean isAwaited(long worker, long now) {
        Lease lease = leases.get(worker);
        return lease != null && now < lease.awaitedUntil;
    }

    /** The dispatcher knows of all jobs that the worker has. */
    public void claimed(long worker) {
        Lease lease = leases.get(worker);
        if (lease != null) {
            lease.awaitedUntil = NEVER;
        }
    }

    public boolean awaitsAny(long now) {
        return leases.values().stream().anyMatch(lease -> now < lease.awaitedUntil);
    }

    public boolean awaitsOthers(long worker, long now) {
        return leases.keySet().stream().anyMatch(each -> each != worker && isAwaited(each, now));
    }

    /** Returns what to run once a cursor has been committed that is encoded from now on. */
    public Runnable saving() {
        List<LeaseId> included =
                leases.entrySet().stream()
                        .map(each -> new LeaseId(each.getKey(), each.getValue().connection))
                        .toList();
        long saved = generation;
        return () -> {
            for (LeaseId id : included) {
                Lease lease = leases.get(id.worker());
                if (lease != null && lease.connection == id.connection() && saved == generation) {
                    lease.stored = true;
                }
            }
        };
    }

    /** Whether the next leader would wait for that connection, or a later one. */
    public boolean isStored(LeaseId id) {
        Lease lease = leases.get(id.worker());
        return lease != null && lease.stored && lease.connection >= id.connection();
    }

    /** Whether that worker has a lease, and no later connection. */
    public boolean isCurrent(LeaseId id) {
        Lease lease = leases.get(id.worker());
        return lease != null && lease.connection <= id.connection();
    }

    public boolean contains(long worker) {
        return leases.containsKey(worker);
    }

    public boolean isEmpty() {
        return leases.isEmpty();
    }

    /**
     * Ends the leases of workers without a connection that have run out, hold no job, or whose
     * client identifier another process has. Returns those workers.
     */
    public List<Long> expire(long now, LongPredicate hasJobs) {
        if (away(now).findAny().isEmpty()) {
            return List.of();
        }
        Set<String> connected = new HashSet<>();
        leases.values().stream()
                .filter(lease -> now < lease.connectedUntil)
                .forEach(lease -> connected.add(lease.clientId));
        List<Long> ended = new ArrayList<>();
        for (OfflineWorker each : away(now).toList()) {
            Lease lease = leases.get(each.worker());
            boolean idle =
                    lease != null
                            && lease.connectedUntil == NEVER
                            && now >= lease.awaitedUntil
                            && !hasJobs.test(each.worker());
            if (each.millisLeft() == 0 || idle || connected.contains(each.clientId())) {
                ended.add(each.worker());
                leases.remove(each.worker());
                revision++;
            }
        }
        return List.copyOf(ended);
    }

    public Stream<OfflineWorker> away(long now) {
        return leases.entrySet().stream()
                .filter(each -> now >= each.getValue().connectedUntil)
                .map(each ->
                        new OfflineWorker(
                                each.getKey(),
                                each.getValue().clientId,
                                Math.max(now, each.getValue().promisedUntil) - now));
    }

    /** Rises with every change that is worth saving. */
    public long revision() {
        return revision;
    }

    /** Empty without leases. */
    public byte[] encode() {
        if (leases.isEmpty()) {
            return new byte[0];
        }
        int size = Long.BYTES + Integer.BYTES;
        for (Lease lease : leases.values()) {
            size += 3 * Long.BYTES + Integer.BYTES + lease.clientId.getBytes(UTF_8).length;
        }
        ByteBuffer out = ByteBuffer.allocate(size).putLong(generation).putInt(leases.size());
        leases.forEach((worker, lease) -> {
            byte[] clientId = lease.clientId.getBytes(UTF_8);
            out.putLong(worker)
                    .putLong(lease.connection)
                    .putLong(lease.duration)
                    .putInt(clientId.length)
                    .put(clientId);
        });
        return out.array();
    }

    public void readFrom(ByteBuffer in) {
        generation = in.getLong();
        for (int count = in.getInt(); count > 0; count--) {
            long worker = in.getLong();
            long connection = in.getLong();
            long duration = in.getLong();
            byte[] clientId = new byte[in.getInt()];
            in.get(clientId);
            Lease lease = new Lease(new String(clientId, UTF_8));
            lease.connection = connection;
            lease.duration = duration;
            lease.stored = true;
            leases.put(worker, lease);
        }
    }
}
