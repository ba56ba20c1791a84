/**
 * Shared subscriptions: groups, their workers and backlogs, key locks, back-pressure and
 * redispatch. Start at {@link io.rotamq.core.share.Group}. The strategies choose the worker, and
 * sessions talk to the client.
 */
@NullMarked
package io.rotamq.core.share;

import org.jspecify.annotations.NullMarked;
