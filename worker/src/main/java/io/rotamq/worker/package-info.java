/**
 * A worker: consumes from any MQTT 5 broker, dispatches by device, and acknowledges after the
 * commit.
 */
@NullMarked
package io.rotamq.worker;

import org.jspecify.annotations.NullMarked;
