/** The node's routing table: which groups, shards and other nodes a topic goes to. */
@NullMarked
package io.rotamq.core.publish.route;

import org.jspecify.annotations.NullMarked;
