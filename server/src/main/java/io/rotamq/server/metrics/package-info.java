/**
 * Prometheus metrics: the scrape, the node's sources, and limits on labels that clients control.
 */
@Internal
@NullMarked
package io.rotamq.server.metrics;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
