/**
 * The heap that a node's durable groups use for dispatching. One budget in bytes bounds all of them
 * together, so that the number of groups and the length of their keys do not matter.
 */
@NullMarked
package io.rotamq.core.durablegroup.memory;

import org.jspecify.annotations.NullMarked;
