package io.rotamq.core.session;

import org.jspecify.annotations.Nullable;

/**
 * What a handler makes of a command.
 *
 * @param reply for whoever gave the command
 * @param change of the session, with the records that say it; null for none
 */
record Decision<R>(R reply, @Nullable Change change) {}
