package io.rotamq.cluster.etcd;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the node's lease alive over one connection, or obtains a new lease. The session ends if the
 * keep-alive stream ends or a keep-alive is not answered, because the lease can then no longer be
 * trusted. Confined to the registry's thread.
 */
final class EtcdLease implements StreamObserver<LeaseKeepAliveResponse> {
    private final EtcdChannel channel;
    private final EtcdSession session;
    private final int seconds;
    private final long interval;
    private final long timeout;
    private @Nullable StreamObserver<LeaseKeepAliveRequest> stream;
    private long id;
    private boolean confirmed;
    private long sent;
    private boolean unanswered;
    private boolean answeredOnStream;

    EtcdLease(EtcdChannel channel, EtcdSession session, int seconds, Duration timeout, long id) {
        this.timeout = timeout.toNanos();
        this.channel = channel;
        this.session = session;
        this.seconds = seconds;
        this.id = id;
        interval = interval(seconds);
    }

    /** A stall may begin just before a renewal, and then has only the rest of the lease. */
    static long interval(int seconds) {
        return TimeUnit.SECONDS.toNanos(seconds) / 6;
    }

    long id() {
        return id;
    }

    void begin() {
        if (id == 0) {
            grant();
        } else {
            open();
        }
    }

    private void grant() {
        confirmed = false;
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder().setTTL(seconds).build();
        session.<LeaseGrantResponse>call(
                reply -> channel.lease().leaseGrant(request, reply), this::granted);
    }

    private void granted(LeaseGrantResponse response) {
        id = response.getID();
        confirmed = true;
        open();
        session.leased(id);
    }

    private void open() {
        answeredOnStream = false;
        stream = channel.leaseStream().leaseKeepAlive(this);
        send(System.nanoTime());
    }

    private void send(long now) {
        if (stream != null) {
            sent = now;
            unanswered = true;
            stream.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        }
    }

    void tick(long now) {
        if (stream == null || session.hasEnded()) {
            return;
        }
        if (unanswered && now - sent > timeout) {
            session.end("the lease's keep-alive was not answered");
        } else if (!unanswered && now - sent >= interval) {
            send(now);
        }
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        if (session.hasEnded()) {
            return;
        }
        unanswered = false;
        answeredOnStream = true;
        if (response.getTTL() <= 0) {
            id = 0;
            session.leaseLost();
        } else if (!confirmed) {
            confirmed = true;
            session.leased(id);
        }
    }

    @Override
    public void onError(Throwable error) {
        Status status = Status.fromThrowable(error);
        stream = null;
        // A stream keeps the token that it was opened with.
        if (!answeredOnStream || !session.renewToken(status, this::open)) {
            session.end("lease: " + EtcdReply.text(status));
        }
    }

    @Override
    public void onCompleted() {
        session.end("lease: the stream ended");
    }
}
