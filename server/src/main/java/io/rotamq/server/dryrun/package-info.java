/** Tries a sequence of admin requests on a copy of the broker's definitions. */
@Internal
@NullMarked
package io.rotamq.server.dryrun;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
