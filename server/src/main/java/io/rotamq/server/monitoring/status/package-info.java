/** What the broker reports about itself: its phase, storage health and cluster membership. */
@NullMarked
package io.rotamq.server.monitoring.status;

import org.jspecify.annotations.NullMarked;
