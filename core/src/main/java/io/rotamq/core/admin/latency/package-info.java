/** Latency histograms, recorded per shard without allocation or clock reads of their own. */
@NullMarked
package io.rotamq.core.admin.latency;

import org.jspecify.annotations.NullMarked;
