/**
 * Making a plain group durable: the cut between live and stored messages, and the import of its
 * backlog.
 */
@NullMarked
package io.rotamq.core.stream.conversion;

import org.jspecify.annotations.NullMarked;
