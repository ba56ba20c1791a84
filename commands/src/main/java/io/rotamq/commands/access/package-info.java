/** The commands for users, ACL rules and device certificates. */
@NullMarked
package io.rotamq.commands.access;

import org.jspecify.annotations.NullMarked;
