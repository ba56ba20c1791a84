package io.rotamq.core.session;

import io.rotamq.core.plaingroup.strategy.ConnectionDetails;
import io.rotamq.core.plaingroup.strategy.WorkerCapacity;
import org.jspecify.annotations.Nullable;

/** What a client asked for in its CONNECT, as {@link ConnectionDetails} describes it. */
public record ClientLimits(
        int receiveMaximum,
        long maximumPacketSize,
        boolean mqtt5,
        WorkerCapacity capacity,
        @Nullable String checkpointName) {
    ConnectionDetails of(String remoteAddress, int window) {
        return new ConnectionDetails(
                remoteAddress,
                window,
                maximumPacketSize,
                receiveMaximum,
                mqtt5,
                capacity,
                checkpointName);
    }
}
