/**
 * What a durable group tells workers that keep checkpoints, so that those stay exact and small, and
 * notice a database that has lost commits.
 */
@NullMarked
package io.rotamq.core.worker.progress;

import org.jspecify.annotations.NullMarked;
