/**
 * Making a plain group durable: the cut between live and stored messages, and the import of its
 * backlog.
 */
@Internal
@NullMarked
package io.rotamq.core.stream.conversion;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
