/** Device records and how they are read from MQTT messages. */
@NullMarked
package io.rotamq.worker.event;

import org.jspecify.annotations.NullMarked;
