/**
 * The commands that send and show messages: {@code publish}, {@code subscribe} and {@code
 * retained}.
 */
@Internal
@NullMarked
package io.rotamq.commands.message;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
