package io.rotamq.cluster;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import java.util.Objects;

/**
 * Reports the bytes of an incoming stream as they arrive. A gRPC listener sees whole messages only,
 * and on a slow link one message can take longer than the failure detector waits.
 */
final class InboundActivity extends ServerStreamTracer {
    static final Factory FACTORY =
            new Factory() {
                @Override
                public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
                    return new InboundActivity();
                }
            };

    private static final Context.Key<InboundActivity> KEY = Context.key("inbound-activity");

    private volatile Runnable listener = () -> {};

    /** Sets the listener of the call that is being started on this thread. */
    static void onBytes(Runnable listener) {
        Objects.requireNonNull(KEY.get()).listener = listener;
    }

    @Override
    public Context filterContext(Context context) {
        return context.withValue(KEY, this);
    }

    @Override
    public void inboundWireSize(long bytes) {
        listener.run();
    }
}
