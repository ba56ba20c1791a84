/** Publishing over HTTP: parses a request and waits for its acknowledgement. */
@Internal
@NullMarked
package io.rotamq.server.api.publish;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
