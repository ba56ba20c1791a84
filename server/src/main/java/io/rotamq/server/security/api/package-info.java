/** The routes and metrics of runtime users, ACL rules and issued certificates. */
@Internal
@NullMarked
package io.rotamq.server.security.api;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
