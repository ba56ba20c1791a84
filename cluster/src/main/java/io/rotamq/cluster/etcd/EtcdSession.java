package io.rotamq.cluster.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The life cycle of one connection to one etcd member: log in, confirm the lease, write the fence
 * key, then write, read and watch. Any failure ends the session, and the next one starts from
 * scratch. Only a planned move to another member carries the watch's revision over. Confined to the
 * registry's thread.
 */
final class EtcdSession implements EtcdWrites.Sender {
    private static final long HEARTBEAT = TimeUnit.SECONDS.toNanos(1);
    private static final Duration LATE = Duration.ofSeconds(1);
    private static final long PROBE_INTERVAL = TimeUnit.SECONDS.toNanos(1);
    private static final ByteString PROBE_SUFFIX = ByteString.copyFromUtf8("-probe");

    /** Receives the session's events. */
    interface Listener {
        /** Writes may be sent. */
        void established(EtcdSession session);

        /** etcd has completed a request that needs a quorum. */
        void responded();

        /** etcd rejects all new values for this reason; null if it accepts them again. */
        void writeRefusal(@Nullable Status reason);

        /** The session's lease has expired. */
        void leaseLost();

        void snapshot(List<Entry> entries, long revision);

        void changed(List<Change> changes, long revision);

        /** The session has ended. Called once. */
        void ended(EtcdSession session, String reason);
    }

    private final EtcdOptions settings;
    private final EtcdChannel channel;
    private final ByteString fence;
    private final long resumeAfter;
    private final EtcdCounters counters;
    private final Listener listener;
    private final EtcdAuth auth;
    private final EtcdLease lease;
    private final EtcdWatch watch;
    private final long startedAt = System.nanoTime();
    private long fenceRevision;
    private boolean heartbeatPending;
    private long lastHeartbeat;
    private @Nullable String endReason;
    private boolean lostWrite;
    private int requests;
    private @Nullable Runnable whenIdle;

    /** Whether to find out, at {@link #nextProbe}, if etcd accepts writes again. */
    private boolean probeWanted;

    private long nextProbe;
    private boolean full;

    /** The state that all sessions of a process share. */
    record Context(
            EtcdOptions settings,
            EtcdKeys keys,
            ByteString fence,
            EtcdCounters counters,
            Listener listener) {}

    /** {@code resumeAfter} is the revision that an earlier session has reported, or 0. */
    EtcdSession(Context common, EtcdChannel channel, long leaseId, long resumeAfter) {
        this.settings = common.settings;
        this.channel = channel;
        this.fence = common.fence;
        this.counters = common.counters;
        this.listener = common.listener;
        this.resumeAfter = resumeAfter;
        // Only a lease that is running out makes the login urgent.
        auth =
                new EtcdAuth(
                        channel,
                        settings.login(),
                        leaseId == 0 ? settings.callTimeout() : urgentTimeout(settings));
        lease =
                new EtcdLease(
                        channel, this, settings.leaseSeconds(), settings.callTimeout(), leaseId);
        watch = new EtcdWatch(channel, this, common.keys, counters);
    }

    private static Duration urgentTimeout(EtcdOptions settings) {
        Duration limit = settings.callTimeout();
        return settings.endpoints().size() > 1 && limit.compareTo(LATE) > 0 ? LATE : limit;
    }

    /** Makes a call and passes on its response unless the session has ended. A failure ends it. */
    <T> void call(Consumer<StreamObserver<T>> request, Consumer<T> then) {
        auth.call(request, answer -> unlessEnded(() -> then.accept(answer)), this::fail);
    }

    private void unlessEnded(Runnable action) {
        if (!hasEnded()) {
            action.run();
        }
    }

    private void fail(Status status) {
        noteRefusal(status);
        end(EtcdReply.text(status));
    }

    void begin() {
        auth.logIn(() -> unlessEnded(lease::begin), this::fail);
    }

    /** Logs in again and continues if the status calls for a new token; otherwise returns false. */
    boolean renewToken(Status status, Runnable then) {
        if (!auth.needsNewToken(status)) {
            return false;
        }
        auth.logIn(() -> unlessEnded(then), this::fail);
        return true;
    }

    /**
     * After an election, a member can complete the fence's write while an older keep-alive is still
     * waiting there for a leader. Its time-out would end the session just after it came into use.
     */
    void leased(long id) {
        counters.lease.set(id);
        call(put(fence), response -> lease.whenAnswered(() -> fenceSet(response)));
    }

    private Consumer<StreamObserver<PutResponse>> put(ByteString key) {
        PutRequest request = PutRequest.newBuilder().setKey(key).setLease(lease.id()).build();
        return reply -> channel.kv().put(request, reply);
    }

    private void fenceSet(PutResponse response) {
        fenceRevision = response.getHeader().getRevision();
        listener.responded();
        listener.writeRefusal(null);
        listener.established(this);
        watch.begin(resumeAfter);
    }

    void leaseLost() {
        counters.lease.set(0);
        listener.leaseLost();
        end("the lease ran out");
    }

    /** On the network's thread. */
    void renewLease(long now) {
        lease.renew(now);
    }

    void tick(long now) {
        lease.tick(now);
        watch.tick(now);
        if (hasEnded()) {
            return;
        }
        if (fenceRevision == 0) {
            if (now - startedAt > 2 * settings.callTimeout().toNanos()) {
                end("no answer");
            }
        } else if (!heartbeatPending && now - lastHeartbeat >= HEARTBEAT) {
            sendHeartbeat(now);
        } else if (probeWanted && now - nextProbe >= 0) {
            probe();
        }
    }

    /** Whether the status means that etcd takes no new value, whatever the request. */
    private boolean noteRefusal(Status status) {
        boolean refusal =
                status.getCode() == Status.Code.PERMISSION_DENIED || EtcdReply.isOutOfSpace(status);
        if (refusal && !hasEnded()) {
            full |= EtcdReply.isOutOfSpace(status);
            listener.writeRefusal(status);
            if (!probeWanted) {
                probeWanted = true;
                nextProbe = System.nanoTime() + PROBE_INTERVAL;
            }
        }
        return refusal;
    }

    /** A plain put, which a full etcd of any version refuses; see {@link EtcdWrite.Cost}. */
    private void probe() {
        probeWanted = false;
        auth.call(
                put(fence.concat(PROBE_SUFFIX)),
                _ -> {
                    full = false;
                    listener.writeRefusal(null);
                },
                status -> {
                    if (!noteRefusal(status)) {
                        end(EtcdReply.text(status));
                    }
                });
    }

    /** Reads the fence key, which needs a quorum and shows that the lease is still valid. */
    private void sendHeartbeat(long now) {
        heartbeatPending = true;
        lastHeartbeat = now;
        RangeRequest request = RangeRequest.newBuilder().setKey(fence).build();
        this.<RangeResponse>read(
                reply -> channel.kv().range(request, reply),
                response -> unlessEnded(() -> heartbeatAnswered(response)),
                this::fail);
    }

    /** etcd fails the reads that are under way when another member becomes the leader. */
    private <T> void read(
            Consumer<StreamObserver<T>> request, Consumer<T> success, Consumer<Status> failure) {
        auth.call(
                request,
                success,
                status -> {
                    if (!hasEnded() && EtcdReply.mentions(status, "leader changed")) {
                        read(request, success, failure);
                    } else {
                        failure.accept(status);
                    }
                });
    }

    /** Whether, at that time, the member owed an answer for so long that another may do better. */
    boolean isLate(long time) {
        long due = time - LATE.toNanos();
        return (heartbeatPending && due - lastHeartbeat >= 0) || lease.isUnansweredSince(due);
    }

    /** Whether it ended over a write although the member answers, as after a change of leader. */
    boolean hasLostWrite() {
        return lostWrite;
    }

    boolean canMove() {
        return isOpen() && watch.reported() != 0 && whenIdle == null;
    }

    /** The revision up to which the watch has reported everything. */
    long reported() {
        return watch.reported();
    }

    /** Runs the action once no write or read awaits its answer, unless the session ends first. */
    void whenIdle(Runnable action) {
        whenIdle = action;
        runIfIdle();
    }

    private void runIfIdle() {
        if (requests == 0 && whenIdle != null) {
            unlessEnded(whenIdle);
        }
    }

    /** Wraps a callback of a write or read, which may send further ones. */
    private <T> Consumer<T> completing(Consumer<T> callback) {
        return outcome -> {
            callback.accept(outcome);
            requests--;
            runIfIdle();
        };
    }

    private void heartbeatAnswered(RangeResponse response) {
        heartbeatPending = false;
        listener.responded();
        if (response.getKvsCount() == 0 || response.getKvs(0).getModRevision() != fenceRevision) {
            fenced();
        }
    }

    @Override
    public void fenced() {
        end("the fence key was deleted or overwritten");
    }

    @Override
    public TxnRequest.Builder begin(TxnRequest.Builder batch) {
        return batch.addCompare(
                Compare.newBuilder()
                        .setKey(fence)
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.EQUAL)
                        .setModRevision(fenceRevision));
    }

    @Override
    public void send(TxnRequest batch, Consumer<TxnResponse> success, Consumer<Status> failure) {
        counters.requests.incrementAndGet();
        requests++;
        auth.<TxnResponse>call(
                reply -> channel.kv().txn(batch, reply),
                completing(response -> {
                    unlessEnded(listener::responded);
                    success.accept(response);
                }),
                completing(status -> {
                    Status cause = cause(status);
                    noteRefusal(status);
                    endIfBroken(status);
                    failure.accept(cause);
                }));
    }

    /** The session's end cancels its calls with a status that does not say why. */
    private Status cause(Status status) {
        return endReason == null ? status : Status.UNAVAILABLE.withDescription(endReason);
    }

    /** A rejected request does not mean that the connection is broken. */
    private void endIfBroken(Status status) {
        switch (status.getCode()) {
            case INVALID_ARGUMENT, PERMISSION_DENIED, RESOURCE_EXHAUSTED, NOT_FOUND -> {}
            default -> {
                lostWrite = !heartbeatPending;
                end("write: " + EtcdReply.text(status));
            }
        }
    }

    @Override
    public void changed(long revision) {
        watch.expect(revision);
    }

    /** Makes a read-only transaction. Exactly one of the callbacks is called, once. */
    void read(TxnRequest batch, Consumer<TxnResponse> success, Consumer<Status> failure) {
        counters.requests.incrementAndGet();
        requests++;
        this.<TxnResponse>read(
                reply -> channel.kv().txn(batch, reply),
                completing(success),
                completing(status -> failure.accept(cause(status))));
    }

    void snapshot(List<Entry> entries, long revision) {
        listener.snapshot(entries, revision);
    }

    void changed(List<Change> changes, long revision) {
        listener.changed(changes, revision);
    }

    @Override
    public long lease() {
        return lease.id();
    }

    boolean hasEnded() {
        return endReason != null;
    }

    @Override
    public boolean isOpen() {
        return fenceRevision != 0 && !hasEnded();
    }

    @Override
    public boolean isFull() {
        return full;
    }

    void end(String reason) {
        if (!hasEnded()) {
            endReason = reason;
            counters.watchLost();
            channel.close();
            listener.ended(this, reason);
        }
    }

    /** Revokes the lease, and then runs the action whether or not that succeeded. */
    void revoke(Runnable then) {
        long id = lease.id();
        if (id == 0) {
            then.run();
            return;
        }
        LeaseRevokeRequest request = LeaseRevokeRequest.newBuilder().setID(id).build();
        auth.<LeaseRevokeResponse>call(
                reply -> channel.lease().leaseRevoke(request, reply),
                _ -> then.run(),
                _ -> then.run());
    }
}
