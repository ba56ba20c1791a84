/** Recent losses of acknowledged messages in the admin API and the metrics, and their dismissal. */
@NullMarked
package io.rotamq.server.monitoring.loss;

import org.jspecify.annotations.NullMarked;
