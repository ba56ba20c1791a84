/**
 * Plain and durable groups as one thing for operators: their views, changes, routes and metrics.
 */
@Internal
@NullMarked
package io.rotamq.server.group;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
