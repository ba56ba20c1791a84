/** Which other nodes exist, and their routes and group members, as the registry reports them. */
@NullMarked
package io.rotamq.core.cluster.membership;

import org.jspecify.annotations.NullMarked;
