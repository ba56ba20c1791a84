/**
 * The jobs of durable groups on their member's connection: deadlines, explicit settlement, and the
 * choice of the job that a failure is charged to.
 */
@Internal
@NullMarked
package io.rotamq.core.job;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
