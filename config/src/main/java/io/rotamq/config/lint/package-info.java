/**
 * Checks across settings: errors for conflicts, and warnings for values that are probably
 * unintended.
 */
@Internal
@NullMarked
package io.rotamq.config.lint;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
