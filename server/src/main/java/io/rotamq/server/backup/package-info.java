/**
 * Backups of a cluster: all nodes pause their stores at one moment, and one collects the copies.
 */
@NullMarked
package io.rotamq.server.backup;

import org.jspecify.annotations.NullMarked;
