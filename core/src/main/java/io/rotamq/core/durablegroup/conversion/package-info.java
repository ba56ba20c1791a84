/**
 * Making a plain group durable: the cut between live and stored messages, and the import of its
 * backlog.
 */
@NullMarked
package io.rotamq.core.durablegroup.conversion;

import org.jspecify.annotations.NullMarked;
