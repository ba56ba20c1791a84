/** What a gate by stream position stores: the offsets it has passed, and single jobs' results. */
@NullMarked
package io.rotamq.worker.position;

import org.jspecify.annotations.NullMarked;
