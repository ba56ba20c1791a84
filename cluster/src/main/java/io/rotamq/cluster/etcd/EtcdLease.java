package io.rotamq.cluster.etcd;

import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.grpc.Status;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.ClientResponseObserver;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the node's lease alive over one connection, or obtains a new lease. The session ends if the
 * keep-alive stream ends or a keep-alive is not answered, because the lease can then no longer be
 * trusted. Confined to the registry's thread, except for {@link #renew}.
 */
final class EtcdLease
        implements ClientResponseObserver<LeaseKeepAliveRequest, LeaseKeepAliveResponse> {
    private final EtcdChannel channel;
    private final EtcdSession session;
    private final int seconds;
    private final long interval;
    private final long timeout;
    private volatile @Nullable Renewals renewals;
    private long id;
    private boolean confirmed;
    private boolean answeredOnStream;
    private @Nullable Runnable afterAnswer;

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
        renewals = new Renewals(channel.leaseStream().leaseKeepAlive(this));
    }

    /** The keep-alives of one stream. After the first, only the network's thread sends them. */
    private final class Renewals {
        private final StreamObserver<LeaseKeepAliveRequest> stream;
        private final LeaseKeepAliveRequest request =
                LeaseKeepAliveRequest.newBuilder().setID(id).build();

        /** When the first was sent that came after the last answer; null if none was. */
        private volatile @Nullable Long unansweredSince;

        private long sent;

        Renewals(StreamObserver<LeaseKeepAliveRequest> stream) {
            this.stream = stream;
            send(System.nanoTime());
        }

        void send(long now) {
            sent = now;
            if (unansweredSince == null) {
                unansweredSince = now;
            }
            stream.onNext(request);
        }
    }

    /** On the network's thread, because applying a large snapshot can outlast the lease. */
    void renew(long now) {
        Renewals current = renewals;
        if (current != null && now - current.sent >= interval) {
            current.send(now);
        }
    }

    /** Runs the action once no keep-alive awaits its answer, unless the session ends first. */
    void whenAnswered(Runnable action) {
        Renewals current = renewals;
        if (current != null && current.unansweredSince == null) {
            action.run();
        } else {
            afterAnswer = action;
        }
    }

    /** Whether a keep-alive that was sent by that time awaits its answer. */
    boolean isUnansweredSince(long time) {
        Renewals current = renewals;
        Long oldest = current == null ? null : current.unansweredSince;
        return oldest != null && time - oldest >= 0;
    }

    void tick(long now) {
        if (isUnansweredSince(now - timeout)) {
            session.end("the lease's keep-alive was not answered");
        }
    }

    /** Lets all answers that have arrived go ahead of the next tick. */
    @Override
    public void beforeStart(ClientCallStreamObserver<LeaseKeepAliveRequest> call) {
        call.disableAutoRequestWithInitial(Integer.MAX_VALUE);
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        Renewals current = renewals;
        if (current == null || session.hasEnded()) {
            return;
        }
        current.unansweredSince = null;
        answeredOnStream = true;
        if (response.getTTL() <= 0) {
            id = 0;
            session.leaseLost();
        } else if (!confirmed) {
            confirmed = true;
            session.leased(id);
        } else if (afterAnswer != null) {
            Runnable action = afterAnswer;
            afterAnswer = null;
            action.run();
        }
    }

    @Override
    public void onError(Throwable error) {
        Status status = Status.fromThrowable(error);
        renewals = null;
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
