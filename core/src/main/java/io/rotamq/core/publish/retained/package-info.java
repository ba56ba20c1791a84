/** Retained messages: their limits, expiry, versions and replication between nodes. */
@NullMarked
package io.rotamq.core.publish.retained;

import org.jspecify.annotations.NullMarked;
