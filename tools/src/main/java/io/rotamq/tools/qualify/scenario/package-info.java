/** What a check is written with: clients, deliveries, waiting and cleanup, all on one thread. */
@NullMarked
package io.rotamq.tools.qualify.scenario;

import org.jspecify.annotations.NullMarked;
