/** Metrics for Micrometer, which the application supplies. */
@NullMarked
package io.rotamq.worker.metrics;

import org.jspecify.annotations.NullMarked;
