/**
 * The requests for sessions that nodes send each other: their identity, their deduplication, and
 * the order in which they are served. None of it depends on what a session is.
 */
@NullMarked
package io.rotamq.core.cluster.migration.request;

import org.jspecify.annotations.NullMarked;
