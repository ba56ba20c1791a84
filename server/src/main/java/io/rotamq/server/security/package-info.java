/** Authentication by password or JWT, and authorisation by the rules of the ACL. */
@NullMarked
package io.rotamq.server.security;

import org.jspecify.annotations.NullMarked;
