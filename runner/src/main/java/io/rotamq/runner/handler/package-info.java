/** Runs one job of {@code rotamq work} as a command or an HTTP request. Knows no MQTT. */
@Internal
@NullMarked
package io.rotamq.runner.handler;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
