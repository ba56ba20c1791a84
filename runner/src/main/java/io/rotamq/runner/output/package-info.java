/** What {@code rotamq work} needs of a system that it writes jobs to, in batches. Knows no MQTT. */
@NullMarked
package io.rotamq.runner.output;

import org.jspecify.annotations.NullMarked;
