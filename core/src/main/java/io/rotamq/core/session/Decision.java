package io.rotamq.core.session;

import org.jspecify.annotations.Nullable;

/**
 * The result of a command of {@link Handlers}.
 *
 * @param reply for the caller
 * @param change to apply to the session; null for none
 */
record Decision<R>(R reply, @Nullable Change change) {}
