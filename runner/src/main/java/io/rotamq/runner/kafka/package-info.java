/** The output of {@code rotamq work} that forwards jobs to a Kafka topic. */
@Internal
@NullMarked
package io.rotamq.runner.kafka;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
