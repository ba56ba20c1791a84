/** The ACL: the rules of the file and the runtime rules, and their decisions. */
@Internal
@NullMarked
package io.rotamq.server.security.acl;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
