/** Which other nodes exist, and their routes and workers, as the registry reports them. */
@NullMarked
package io.rotamq.core.cluster.membership;

import org.jspecify.annotations.NullMarked;
