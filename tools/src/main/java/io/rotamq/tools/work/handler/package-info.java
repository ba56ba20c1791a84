/** Internal. Runs one job of {@code rotamq work} as a command or an HTTP request. Knows no MQTT. */
@NullMarked
package io.rotamq.tools.work.handler;

import org.jspecify.annotations.NullMarked;
