/** Runtime sharing rules: applied to groups, stored locally, and agreed through etcd. */
@NullMarked
package io.rotamq.server.group.sharing;

import org.jspecify.annotations.NullMarked;
