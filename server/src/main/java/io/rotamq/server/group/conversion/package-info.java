/**
 * Translates the options of a plain group into those of a durable one, when it is converted or
 * updated.
 */
@NullMarked
package io.rotamq.server.group.conversion;

import org.jspecify.annotations.NullMarked;
