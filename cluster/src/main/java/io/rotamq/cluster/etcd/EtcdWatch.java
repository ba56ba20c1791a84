package io.rotamq.cluster.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchProgressRequest;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import io.rotamq.core.cluster.registry.Registry.Change;
import io.rotamq.core.cluster.registry.Registry.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads a snapshot in pages of one revision, and then watches for later changes. The session ends
 * if the watch is cancelled, closes, ignores progress requests or misses this node's own writes;
 * the next session starts with a new snapshot. Confined to the registry's thread.
 */
final class EtcdWatch implements ClientResponseObserver<WatchRequest, WatchResponse> {
    private static final int FIRST_PAGE = 100;
    private static final int LARGEST_PAGE = 2000;
    private static final int PAGE_BYTES = 1 << 21;
    private static final int RESPONSES_AHEAD = 1024;
    private static final long PROGRESS_INTERVAL = TimeUnit.SECONDS.toNanos(1);
    private static final long RESPONSE_TIMEOUT = TimeUnit.SECONDS.toNanos(4);

    /** Longer, because a watch that responds but lags on a busy machine will catch up. */
    private static final long EVENT_TIMEOUT = TimeUnit.SECONDS.toNanos(10);

    private final EtcdChannel channel;
    private final EtcdSession session;
    private final EtcdKeys keys;
    private final EtcdCounters counters;
    private final List<Entry> entries = new ArrayList<>();
    private @Nullable StreamObserver<WatchRequest> stream;
    private long responses;
    private long revision;
    private long snapshotRevision;
    private boolean created;
    private long lastResponse;
    private long lastProgressRequest;

    /** Whether a request has had no response, and since when. Silence without one means nothing. */
    private boolean asked;

    private long askedAt;

    /** The revisions of this node's latest write, and of one that the watch has yet to report. */
    private long latestWrite;

    private long awaitedRevision;
    private long awaitedSince;

    EtcdWatch(EtcdChannel channel, EtcdSession session, EtcdKeys keys, EtcdCounters counters) {
        this.channel = channel;
        this.session = session;
        this.keys = keys;
        this.counters = counters;
    }

    /** Goes on after a revision that was already reported; with 0, begins with a snapshot. */
    void begin(long reported) {
        revision = reported;
        if (reported == 0) {
            page(keys.first(), FIRST_PAGE);
        } else {
            open();
        }
    }

    /** The revision up to which everything was reported; 0 before the snapshot was. */
    long reported() {
        return stream == null ? 0 : revision;
    }

    private void page(ByteString from, int limit) {
        counters.requests.incrementAndGet();
        RangeRequest request =
                RangeRequest.newBuilder()
                        .setKey(from)
                        .setRangeEnd(keys.end())
                        .setRevision(revision)
                        .setLimit(limit)
                        .build();
        session.<RangeResponse>call(
                reply -> channel.kv().range(request, reply), response -> paged(response, limit));
    }

    private void paged(RangeResponse response, int limit) {
        if (revision == 0) {
            revision = response.getHeader().getRevision();
        }
        for (KeyValue pair : response.getKvsList()) {
            if (!keys.isFence(pair.getKey())) {
                entries.add(keys.entry(pair));
            }
        }
        if (response.getMore()) {
            ByteString last = response.getKvs(response.getKvsCount() - 1).getKey();
            page(EtcdKeys.after(last), nextLimit(response, limit));
        } else {
            session.snapshot(List.copyOf(entries), revision);
            entries.clear();
            open();
        }
    }

    /** Aims at {@link #PAGE_BYTES} per page, but grows at most fourfold at a time. */
    private static int nextLimit(RangeResponse response, int limit) {
        long each = Math.max(1, response.getSerializedSize() / response.getKvsCount());
        return Math.clamp(PAGE_BYTES / each, 1, Math.min(LARGEST_PAGE, limit * 4));
    }

    /**
     * Starts at the snapshot's revision, not the next: etcd ignores progress requests while a
     * watch's start revision is in the future, so an idle watch would look dead.
     */
    private void open() {
        snapshotRevision = revision;
        lastResponse = System.nanoTime();
        counters.watchResponded(lastResponse);
        advanceTo(revision); // no event will come for writes that the snapshot contains
        stream = channel.watchStream().watch(this);
        ask(
                stream,
                WatchRequest.newBuilder()
                        .setCreateRequest(
                                WatchCreateRequest.newBuilder()
                                        .setKey(keys.first())
                                        .setRangeEnd(keys.end())
                                        .setStartRevision(revision)
                                        .setProgressNotify(true))
                        .build());
    }

    private void ask(StreamObserver<WatchRequest> to, WatchRequest request) {
        if (!asked) {
            asked = true;
            askedAt = System.nanoTime();
        }
        to.onNext(request);
    }

    /**
     * By default gRPC asks for each response after the previous one, by way of the network's
     * thread. On a busy machine the watch then falls seconds behind.
     */
    @Override
    public void beforeStart(ClientCallStreamObserver<WatchRequest> call) {
        call.disableAutoRequestWithInitial(RESPONSES_AHEAD);
    }

    /** Records a write of this node, which the watch must report. */
    void expect(long changed) {
        latestWrite = Math.max(latestWrite, changed);
        if (awaitedRevision == 0 && changed > revision) {
            awaitedRevision = changed;
            awaitedSince = System.nanoTime();
        }
    }

    /** Any progress restarts the time-out, so that a lagging watch is kept. */
    private void advanceTo(long at) {
        revision = at;
        awaitedSince = lastResponse;
        if (awaitedRevision != 0 && at >= awaitedRevision) {
            awaitedRevision = latestWrite > at ? latestWrite : 0;
        }
    }

    void tick(long now) {
        if (stream == null || session.hasEnded()) {
            return;
        }
        if (asked && now - askedAt > RESPONSE_TIMEOUT) {
            session.end("watch: silent");
        } else if (created && awaitedRevision != 0 && now - awaitedSince > EVENT_TIMEOUT) {
            session.end("watch: did not report revision " + awaitedRevision);
        } else if (created && now - lastProgressRequest > PROGRESS_INTERVAL) {
            lastProgressRequest = now;
            ask(
                    stream,
                    WatchRequest.newBuilder()
                            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                            .build());
        }
    }

    @Override
    public void onNext(WatchResponse response) {
        if (session.hasEnded()) {
            return;
        }
        if (++responses % (RESPONSES_AHEAD / 2) == 0
                && stream instanceof ClientCallStreamObserver<WatchRequest> call) {
            call.request(RESPONSES_AHEAD / 2);
        }
        asked = false;
        lastResponse = System.nanoTime();
        counters.watchResponded(lastResponse);
        List<Event> events =
                response.getEventsList().stream().dropWhile(this::isInSnapshot).toList();
        if (response.getCanceled() || response.getCompactRevision() != 0) {
            session.end(
                    response.getCompactRevision() == 0
                            ? "watch: cancelled: " + response.getCancelReason()
                            : "watch: compacted up to " + response.getCompactRevision());
        } else if (wentBack(events)) {
            session.end("etcd went back to revision " + events.getFirst().getKv().getModRevision());
        } else {
            created |= response.getCreated();
            report(events);
        }
    }

    /**
     * Checks events only. A progress response has the revision at the time of its request, and etcd
     * may send later events before it.
     */
    private boolean wentBack(List<Event> events) {
        return !events.isEmpty() && events.getFirst().getKv().getModRevision() <= revision;
    }

    private boolean isInSnapshot(Event event) {
        return revision == snapshotRevision && event.getKv().getModRevision() == snapshotRevision;
    }

    /** Reports events in revision order, with one call per revision. */
    private void report(List<Event> events) {
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < events.size(); i++) {
            Event event = events.get(i);
            long at = event.getKv().getModRevision();
            if (!keys.isFence(event.getKv().getKey())) {
                changes.add(change(event));
            }
            if (i + 1 == events.size() || events.get(i + 1).getKv().getModRevision() != at) {
                advanceTo(at);
                if (!changes.isEmpty()) {
                    session.changed(List.copyOf(changes), at);
                    changes.clear();
                }
            }
        }
    }

    private Change change(Event event) {
        return switch (event.getType()) {
            case DELETE -> new Change.Removed(keys.text(event.getKv().getKey()));
            default -> new Change.Written(keys.entry(event.getKv()));
        };
    }

    @Override
    public void onError(Throwable error) {
        session.end("watch: " + EtcdReply.text(Status.fromThrowable(error)));
    }

    @Override
    public void onCompleted() {
        session.end("watch: the stream ended");
    }
}
