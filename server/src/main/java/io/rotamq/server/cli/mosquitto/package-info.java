/** Translates Mosquitto's configuration, password and ACL files without widening access. */
@NullMarked
package io.rotamq.server.cli.mosquitto;

import org.jspecify.annotations.NullMarked;
