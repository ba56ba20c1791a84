package io.rotamq.core.session;

import org.jspecify.annotations.Nullable;

/**
 * The result of a command of {@link SessionCommands}.
 *
 * @param reply for the caller
 * @param change to apply to the session; null for none
 */
record CommandResult<R>(R reply, @Nullable SessionChange change) {}
