/**
 * What a feature needs to add routes, metrics and health checks to the admin API, and to query all
 * nodes.
 */
@Internal
@NullMarked
package io.rotamq.api;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
