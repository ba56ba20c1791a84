package io.rotamq.replication.raft;

import java.util.HashMap;
import java.util.Map;

/** Finds the followers whose replies a leader's commits did not need. Thread-safe. */
final class ReplyOrder {
    private final Map<String, Progress> followers = new HashMap<>();

    private record Progress(long matchIndex, boolean late) {}

    /**
     * Records how much of the log a follower has, and returns whether a majority had that much
     * before it.
     *
     * @param voters the group's voters, the leader included
     */
    synchronized boolean isLate(String follower, long matchIndex, int voters) {
        Progress known = followers.get(follower);
        if (known == null || known.matchIndex != matchIndex) {
            followers.remove(follower);
            long earlier =
                    followers.values().stream()
                            .filter(other -> other.matchIndex >= matchIndex)
                            .count();
            known = new Progress(matchIndex, earlier >= voters / 2);
            followers.put(follower, known);
        }
        return known.late;
    }
}
