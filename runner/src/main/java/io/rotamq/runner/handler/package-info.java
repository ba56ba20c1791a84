/** Runs one job of {@code rotamq work} as a command or an HTTP request. Knows no MQTT. */
@NullMarked
package io.rotamq.runner.handler;

import org.jspecify.annotations.NullMarked;
