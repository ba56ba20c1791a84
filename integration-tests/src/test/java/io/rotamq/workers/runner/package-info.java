/** {@code rotamq work} against real brokers, commands and HTTP servers. */
@NullMarked
package io.rotamq.workers.runner;

import org.jspecify.annotations.NullMarked;
