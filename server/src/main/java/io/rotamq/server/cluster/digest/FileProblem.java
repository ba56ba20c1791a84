package io.rotamq.server.cluster.digest;

/**
 * What is wrong with one node's copy of a shared file, as the API reports it.
 *
 * @param file its {@link SharedFile#label}
 * @param kind {@link #DIFFERS} or {@link #NOT_IN_FORCE}
 */
public record FileProblem(String node, String file, String kind, String text, String fix) {
    /** What the node has in force is not what the other nodes have. */
    static final String DIFFERS = "differs";

    /** What the node has in force is not what its file says. */
    static final String NOT_IN_FORCE = "not-in-force";
}
