/** Translates Mosquitto's configuration, password and ACL files without widening access. */
@NullMarked
package io.rotamq.server.mosquitto;

import org.jspecify.annotations.NullMarked;
