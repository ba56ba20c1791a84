/**
 * Prometheus metrics: the scrape, the node's sources, and limits on labels that clients control.
 */
@NullMarked
package io.rotamq.server.monitoring.metrics;

import org.jspecify.annotations.NullMarked;
