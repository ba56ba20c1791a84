/** What is known of one client's connection: its login, certificate, traffic and limits. */
@Internal
@NullMarked
package io.rotamq.core.client;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
