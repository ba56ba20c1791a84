/**
 * An operator's queries and changes: sessions, backlogs and retained messages.
 *
 * <p>Beneath it is what operators can observe: {@code explain}, {@code trace}, {@code latency} and
 * {@code loss}.
 */
@NullMarked
package io.rotamq.core.admin;

import org.jspecify.annotations.NullMarked;
