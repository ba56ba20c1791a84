/**
 * What a node without replicas stores about other nodes, so that it deletes nothing that they may
 * lack: the sessions that it has exchanged with them, and which of them may yet return.
 */
@NullMarked
package io.rotamq.core.cluster.transfer;

import org.jspecify.annotations.NullMarked;
