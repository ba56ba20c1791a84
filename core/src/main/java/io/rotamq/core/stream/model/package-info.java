/**
 * Definitions, stored messages and status of streams: the immutable values that the engine and its
 * callers share.
 */
@NullMarked
package io.rotamq.core.stream.model;

import org.jspecify.annotations.NullMarked;
