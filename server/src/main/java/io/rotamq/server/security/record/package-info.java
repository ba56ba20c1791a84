/**
 * Users, ACL rules, issued certificates and bans as versioned records, and their copies on the
 * disk, on other nodes and in etcd.
 */
@Internal
@NullMarked
package io.rotamq.server.security.record;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
