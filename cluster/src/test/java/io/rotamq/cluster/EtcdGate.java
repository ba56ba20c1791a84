package io.rotamq.cluster;

import io.etcd.jetcd.api.KVGrpc;
import io.etcd.jetcd.api.LeaseGrantRequest;
import io.etcd.jetcd.api.LeaseGrantResponse;
import io.etcd.jetcd.api.LeaseGrpc;
import io.etcd.jetcd.api.LeaseKeepAliveRequest;
import io.etcd.jetcd.api.LeaseKeepAliveResponse;
import io.etcd.jetcd.api.LeaseRevokeRequest;
import io.etcd.jetcd.api.LeaseRevokeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import io.etcd.jetcd.api.WatchGrpc;
import io.etcd.jetcd.api.WatchRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.rotamq.testkit.process.EtcdProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Stands before a real etcd and hands on what is said, but for what a test wants to go wrong. It
 * counts requests. Thread-safe.
 */
final class EtcdGate implements AutoCloseable {
    private static final Status NO_SPACE =
            Status.RESOURCE_EXHAUSTED.withDescription("etcdserver: mvcc: database space exceeded");
    final AtomicInteger transactions = new AtomicInteger();
    final AtomicInteger ranges = new AtomicInteger();

    /** Transactions go no further, and nobody is told, until {@link #letHeldThrough}. */
    volatile boolean holdTransactions;

    /** What becomes of what a watch says; null: nothing comes. */
    volatile UnaryOperator<WatchResponse> watchSays = response -> response;

    /** Nothing comes of what keeps leases alive. */
    volatile boolean silentKeepAlive;

    /** Answers as an etcd whose quota is used up; null while it has space. */
    volatile @Nullable Full full;

    /** The rules of etcd's {@code costTxn}, which refuses a transaction that has a cost. */
    enum Full {
        /** Before 3.5.33, 3.6.14 and 3.7.1. */
        IGNORING_NESTED_PUTS,
        COUNTING_NESTED_PUTS;

        boolean refuses(TxnRequest request) {
            return Stream.concat(
                            request.getSuccessList().stream(), request.getFailureList().stream())
                    .anyMatch(operation ->
                            operation.hasRequestPut()
                                    || (this == COUNTING_NESTED_PUTS
                                            && refuses(operation.getRequestTxn())));
        }
    }

    private final Queue<TxnRequest> held = new ConcurrentLinkedQueue<>();
    private final Queue<StreamObserver<LeaseKeepAliveResponse>> keepAlives =
            new ConcurrentLinkedQueue<>();
    private final ManagedChannel behind;
    private final Server server;

    private EtcdGate(EtcdProcess etcd) throws IOException {
        behind =
                NettyChannelBuilder.forAddress("127.0.0.1", etcd.port())
                        .usePlaintext()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .build();
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .addService(new Kv())
                        .addService(new Leases())
                        .addService(new Watches())
                        .build()
                        .start();
    }

    static EtcdGate before(EtcdProcess etcd) {
        try {
            return new EtcdGate(etcd);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    String endpoint() {
        return "127.0.0.1:" + server.getPort();
    }

    /** Has what was held done now; what etcd says to each. */
    List<TxnResponse> letHeldThrough() {
        List<TxnResponse> answers = new ArrayList<>();
        for (TxnRequest each = held.poll(); each != null; each = held.poll()) {
            answers.add(
                    KVGrpc.newBlockingStub(behind)
                            .withDeadlineAfter(10, TimeUnit.SECONDS)
                            .txn(each));
        }
        return answers;
    }

    int held() {
        return held.size();
    }

    /** Streams that keep leases alive end without an error. */
    void completeKeepAlives() {
        for (var each = keepAlives.poll(); each != null; each = keepAlives.poll()) {
            each.onCompleted();
        }
    }

    @Override
    public void close() {
        server.shutdownNow();
        behind.shutdownNow();
    }

    private final class Kv extends KVGrpc.KVImplBase {
        @Override
        public void range(RangeRequest request, StreamObserver<RangeResponse> answer) {
            ranges.incrementAndGet();
            KVGrpc.newStub(behind).range(request, answer);
        }

        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            if (full != null) {
                answer.onError(NO_SPACE.asException());
            } else {
                KVGrpc.newStub(behind).put(request, answer);
            }
        }

        @Override
        public void txn(TxnRequest request, StreamObserver<TxnResponse> answer) {
            transactions.incrementAndGet();
            Full rule = full;
            if (rule != null && rule.refuses(request)) {
                answer.onError(NO_SPACE.asException());
            } else if (holdTransactions) {
                held.add(request);
            } else {
                KVGrpc.newStub(behind).txn(request, answer);
            }
        }
    }

    private final class Leases extends LeaseGrpc.LeaseImplBase {
        @Override
        public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> to) {
            LeaseGrpc.newStub(behind).leaseGrant(request, to);
        }

        @Override
        public void leaseRevoke(
                LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> to) {
            LeaseGrpc.newStub(behind).leaseRevoke(request, to);
        }

        @Override
        public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(
                StreamObserver<LeaseKeepAliveResponse> to) {
            keepAlives.add(to);
            return LeaseGrpc.newStub(behind)
                    .leaseKeepAlive(
                            new Relayed<>(to, response -> silentKeepAlive ? null : response));
        }
    }

    private final class Watches extends WatchGrpc.WatchImplBase {
        @Override
        public StreamObserver<WatchRequest> watch(StreamObserver<WatchResponse> to) {
            return WatchGrpc.newStub(behind)
                    .watch(new Relayed<>(to, response -> watchSays.apply(response)));
        }
    }

    /** Hands on what is left of each message. */
    private record Relayed<T>(StreamObserver<T> to, UnaryOperator<T> change)
            implements StreamObserver<T> {
        @Override
        public void onNext(T message) {
            T left = change.apply(message);
            if (left != null) {
                to.onNext(left);
            }
        }

        @Override
        public void onError(Throwable error) {
            to.onError(error);
        }

        @Override
        public void onCompleted() {
            to.onCompleted();
        }
    }
}
