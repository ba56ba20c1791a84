/** Generates MQTT load and verifies the deliveries, with no allocation per message. */
@NullMarked
package io.rotamq.tools.bench.load;

import org.jspecify.annotations.NullMarked;
