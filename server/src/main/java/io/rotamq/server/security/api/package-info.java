/** The routes and metrics of runtime users, ACL rules and issued certificates. */
@NullMarked
package io.rotamq.server.security.api;

import org.jspecify.annotations.NullMarked;
