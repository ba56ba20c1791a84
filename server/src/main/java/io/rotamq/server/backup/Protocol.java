package io.rotamq.server.backup;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the nodes tell each other during a backup. The JSON form is protocol between versions. */
final class Protocol {
    private Protocol() {}

    /** Names one attempt at a backup. */
    record Attempt(long id) {}

    /** An answer; the problem is empty unless the node has failed to do what it was asked. */
    interface Reply {
        String problem();
    }

    /** The stores that a node knows of. */
    record Report(List<StoreState> stores, String problem) implements Reply {}

    /**
     * A store as one node sees it.
     *
     * @param name {@code slot-N} or {@code node-NAME}
     * @param group the id of its Raft group; empty for an unreplicated store
     * @param position the last entry that the node knows to be committed; -1 without a replica
     * @param seeding whether it is partly restored
     */
    record StoreState(
            String name,
            String group,
            int voters,
            long position,
            long term,
            boolean leads,
            boolean seeding) {
        boolean isHosted() {
            return position >= 0;
        }

        boolean isReplicated() {
            return !group.isEmpty();
        }
    }

    /** Names the stores that the node will probably be asked to copy. */
    record Prepare(Set<String> stores) {}

    /** Ends the pause. The node first copies these stores, each as of its position. */
    record Copy(long id, Map<String, Long> positions) {}

    /** The sizes of the files of each copy, by store and relative path. */
    record Copied(Map<String, Map<String, Long>> files, String problem) implements Reply {}

    record Read(long id, String store, String file, long offset) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Chunk(byte[] bytes, String problem) implements Reply {}

    record Done(String problem) implements Reply {}
}
