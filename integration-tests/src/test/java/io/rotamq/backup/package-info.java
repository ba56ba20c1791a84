/** Backing up and restoring a broker or a cluster. */
package io.rotamq.backup;
