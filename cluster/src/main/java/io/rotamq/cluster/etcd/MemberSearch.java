package io.rotamq.cluster.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.RangeRequest;
import io.grpc.Status;
import io.rotamq.cluster.etcd.EtcdOptions.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Finds the first of several members to answer a linearizable read, which shows that it has a
 * quorum and keeps up with it. Confined to the registry's thread.
 */
final class MemberSearch {
    private static final long RETRY_MILLIS = 100;

    private final ScheduledExecutorService loop;
    private final RangeRequest request;
    private final Consumer<Endpoint> found;
    private final List<EtcdChannel> channels = new ArrayList<>();
    private boolean closed;

    /** {@code found} is called at most once, and not after {@link #close}. */
    MemberSearch(ScheduledExecutorService loop, ByteString key, Consumer<Endpoint> found) {
        this.loop = loop;
        this.found = found;
        request = RangeRequest.newBuilder().setKey(key).build();
    }

    /** Asks that member until the search is closed, which closes the channel. */
    void add(Endpoint member, EtcdChannel channel) {
        channels.add(channel);
        ask(member, channel);
    }

    private void ask(Endpoint member, EtcdChannel channel) {
        if (!closed) {
            channel.kv()
                    .range(
                            request,
                            new EtcdReply<>(
                                    _ -> answered(member),
                                    status -> failed(member, channel, status)));
        }
    }

    private void failed(Endpoint member, EtcdChannel channel, Status status) {
        if (closed) {
            return;
        }
        switch (status.getCode()) {
            // etcd asks the quorum before it asks for a login.
            case INVALID_ARGUMENT, UNAUTHENTICATED, PERMISSION_DENIED -> answered(member);
            default ->
                    loop.schedule(() -> ask(member, channel), RETRY_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void answered(Endpoint member) {
        if (!closed) {
            close();
            found.accept(member);
        }
    }

    void close() {
        closed = true;
        channels.forEach(EtcdChannel::close);
    }
}
