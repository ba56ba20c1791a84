/** Adoption: a survivor recovers a dead node from its replicated store and hands its state over. */
@Internal
@NullMarked
package io.rotamq.server.adoption;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
