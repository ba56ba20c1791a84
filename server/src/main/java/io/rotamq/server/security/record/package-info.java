/**
 * Users, ACL rules, issued certificates and bans as versioned records, and their copies on the
 * disk, on other nodes and in etcd.
 */
@NullMarked
package io.rotamq.server.security.record;

import org.jspecify.annotations.NullMarked;
