/** Generates MQTT load and verifies the deliveries, with no allocation per message. */
@Internal
@NullMarked
package io.rotamq.tools.bench.load;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
