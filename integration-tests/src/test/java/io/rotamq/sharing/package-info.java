/**
 * Plain groups on one node, over real sockets: strategies, backlogs, redelivery and order per key.
 */
@NullMarked
package io.rotamq.sharing;

import org.jspecify.annotations.NullMarked;
