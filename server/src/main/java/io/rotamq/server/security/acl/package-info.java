/** The ACL: the rules of the file and the runtime rules, and their decisions. */
@NullMarked
package io.rotamq.server.security.acl;

import org.jspecify.annotations.NullMarked;
