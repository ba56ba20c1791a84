/** The HTTP server of the admin port, with blocking calls. Only this package knows Jetty. */
@Internal
@NullMarked
package io.rotamq.api.http;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
