/** The MQTT 5 client port, with adapters for the HiveMQ client and Eclipse Paho. */
@NullMarked
package io.rotamq.worker.client;

import org.jspecify.annotations.NullMarked;
