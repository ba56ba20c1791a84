/** The last 15 minutes of message rates and backlogs, kept in memory for the dashboard's charts. */
@NullMarked
package io.rotamq.server.monitoring.history;

import org.jspecify.annotations.NullMarked;
