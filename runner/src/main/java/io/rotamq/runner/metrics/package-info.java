/** The runner's HTTP port, for Prometheus and health probes. */
@NullMarked
package io.rotamq.runner.metrics;

import org.jspecify.annotations.NullMarked;
