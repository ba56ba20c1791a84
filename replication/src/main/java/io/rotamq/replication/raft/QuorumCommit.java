package io.rotamq.replication.raft;

import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/** The acknowledgement rule: a write is committed once a majority has synced it. */
final class QuorumCommit {
    private final GroupWriter writer;

    QuorumCommit(GroupWriter writer) {
        this.writer = writer;
    }

    /** Splits a write batch into entries that Ratis accepts; replicas apply it with the last. */
    void commit(byte[] writeBatch) {
        ByteString rest = UnsafeByteOperations.unsafeWrap(writeBatch);
        // A change of phase between the entries would discard the earlier ones.
        synchronized (writer) {
            while (rest.size() > Command.MAX_PAYLOAD) {
                writer.replicate(Command.CHUNK, rest.substring(0, Command.MAX_PAYLOAD));
                rest = rest.substring(Command.MAX_PAYLOAD);
            }
            writer.replicate(Command.WRITE, rest);
        }
    }
}
