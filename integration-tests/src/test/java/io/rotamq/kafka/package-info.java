/** The runner as it forwards jobs to a real Kafka broker. */
@NullMarked
package io.rotamq.kafka;

import org.jspecify.annotations.NullMarked;
