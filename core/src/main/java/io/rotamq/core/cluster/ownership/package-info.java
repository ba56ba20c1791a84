/** Which node owns the key queues of a group, and how queues and backlogs move to another node. */
@NullMarked
package io.rotamq.core.cluster.ownership;

import org.jspecify.annotations.NullMarked;
