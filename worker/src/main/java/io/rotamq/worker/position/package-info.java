/** What a gate by stream position stores: the offsets it has passed, and single jobs' results. */
@Internal
@NullMarked
package io.rotamq.worker.position;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
