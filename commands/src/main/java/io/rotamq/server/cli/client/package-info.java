/** {@code rotamq clients}. */
@Internal
@NullMarked
package io.rotamq.server.cli.client;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
