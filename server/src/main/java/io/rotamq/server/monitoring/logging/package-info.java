/** Sets up the process's log: format, level and destination. */
@NullMarked
package io.rotamq.server.monitoring.logging;

import org.jspecify.annotations.NullMarked;
