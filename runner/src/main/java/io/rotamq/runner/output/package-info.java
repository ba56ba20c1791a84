/** What {@code rotamq work} needs of a system that it writes jobs to, in batches. Knows no MQTT. */
@Internal
@NullMarked
package io.rotamq.runner.output;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
