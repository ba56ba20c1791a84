/** Notices that the disk of the data directory is slow or frozen, and reports it. */
@NullMarked
package io.rotamq.server.node.disk;

import org.jspecify.annotations.NullMarked;
