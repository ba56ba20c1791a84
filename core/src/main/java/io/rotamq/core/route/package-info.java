/** The node's routing table: which groups, shards and other nodes a topic goes to. */
@NullMarked
package io.rotamq.core.route;

import org.jspecify.annotations.NullMarked;
