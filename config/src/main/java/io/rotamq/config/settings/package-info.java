/**
 * The broker's settings: one immutable record per section, with its keys, defaults and
 * documentation.
 */
@Internal
@NullMarked
package io.rotamq.config.settings;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
