/** The output of {@code rotamq work} that forwards jobs to a Kafka topic. */
@NullMarked
package io.rotamq.runner.kafka;

import org.jspecify.annotations.NullMarked;
