/**
 * All that share groups and sessions know of streams: a group may be fed by a source that keeps its
 * messages itself.
 */
@NullMarked
package io.rotamq.core.durablegroup.source;

import org.jspecify.annotations.NullMarked;
