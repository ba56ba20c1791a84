package io.rotamq.replication.raft;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/** The file with a replica's latest configuration, which outlasts its entry in the log. */
final class ConfigurationFile {
    private final Path file;

    /**
     * @param directory the one with the replica's log
     */
    ConfigurationFile(Path directory) {
        file = directory.resolve("raft-meta.conf");
    }

    /**
     * Call before Ratis reads the file. On a full disk Ratis empties it and stops the replica,
     * whose log therefore still has the entry.
     *
     * @throws DamageException if the replica must not start
     */
    void prepareStart() throws IOException {
        if (Files.exists(file) && Files.size(file) == 0) {
            Files.delete(file);
        }
        var _ = voters();
    }

    /** Empty without a file. That has no checksum, but each peer's address repeats its id. */
    List<RaftPeerProto> voters() throws IOException {
        if (!Files.exists(file)) {
            return List.of();
        }
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(Files.readAllBytes(file));
            List<RaftPeerProto> voters = entry.getConfigurationEntry().getPeersList();
            if (voters.isEmpty()
                    || !entry.getUnknownFields().asMap().isEmpty()
                    || !entry.getConfigurationEntry().getUnknownFields().asMap().isEmpty()
                    || !voters.stream().allMatch(ConfigurationFile::isIntact)) {
                throw new DamageException(file, "is damaged");
            }
            return voters;
        } catch (InvalidProtocolBufferException _) {
            throw new DamageException(file, "is damaged");
        }
    }

    private static boolean isIntact(RaftPeerProto peer) {
        return peer.equals(PeerResolver.peer(peer.getId().toStringUtf8()).getRaftPeerProto());
    }
}
