package io.rotamq.core.cluster;

import io.rotamq.core.link.Link;
import io.rotamq.core.registry.Registry;

/**
 * The surroundings of a node that is one of several.
 *
 * @param node its name, which no other has
 * @param incarnation tells its processes apart; rises with each start
 * @param address where peers reach its link, as {@code host:port}
 * @param software version of the broker, for operators
 */
public record ClusterPorts(
        String node,
        long incarnation,
        String address,
        String software,
        Registry registry,
        Link link,
        ClusterSettings settings) {
    /** Of the frames that this version speaks. */
    public static final int PROTOCOL = 2;
}
