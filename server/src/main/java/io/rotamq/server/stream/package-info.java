/**
 * Streams for operators: the admin API's routes and blocking operations, JSON views and metrics.
 */
@Internal
@NullMarked
package io.rotamq.server.stream;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
