/** The admin port's HTTP server: its listener, route table, health probes and OpenAPI document. */
@Internal
@NullMarked
package io.rotamq.server.admin;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
