/** Turns the steps of sessions and groups into trace events; called only while a trace runs. */
@Internal
@NullMarked
package io.rotamq.core.trace.hook;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
