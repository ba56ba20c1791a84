/** Authentication by password or JWT, and authorisation by the rules of the ACL. */
@Internal
@NullMarked
package io.rotamq.server.security;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
