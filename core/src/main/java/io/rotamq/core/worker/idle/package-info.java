/**
 * Finds out whether a group's workers are idle beside jobs that wait for another worker, as they
 * can be under the affinity {@code hash}. It only samples, and has no part in dispatching.
 */
@NullMarked
package io.rotamq.core.worker.idle;

import org.jspecify.annotations.NullMarked;
