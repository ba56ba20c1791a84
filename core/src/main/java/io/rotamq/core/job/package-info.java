/**
 * The jobs of durable groups on their worker's connection: deadlines, explicit settlement, and the
 * choice of the job that a failure is charged to.
 */
@NullMarked
package io.rotamq.core.job;

import org.jspecify.annotations.NullMarked;
