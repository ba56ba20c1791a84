/**
 * Compares the files that must be equal on all nodes, by digests of what each node has in force.
 * The digests cross only the link between the nodes: no route, metric or log shows them.
 */
@NullMarked
package io.rotamq.server.cluster.digest;

import org.jspecify.annotations.NullMarked;
