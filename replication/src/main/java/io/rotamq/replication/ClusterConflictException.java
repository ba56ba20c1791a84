package io.rotamq.replication;

import io.rotamq.replication.placement.ClusterConflict;
import java.io.IOException;

/** A node's data belongs to another cluster than the one in etcd. */
public final class ClusterConflictException extends IOException {

    private final ClusterConflict conflict;

    ClusterConflictException(ClusterConflict conflict, String message) {
        super(message);
        this.conflict = conflict;
    }

    public ClusterConflict conflict() {
        return conflict;
    }
}
