/** What a check is written with: clients, deliveries, waiting and cleanup, all on one thread. */
@Internal
@NullMarked
package io.rotamq.tools.qualify.scenario;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
