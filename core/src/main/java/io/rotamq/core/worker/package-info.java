/**
 * A worker of a durable group at its connection: the deadlines of its jobs, explicit settlement,
 * and the choice of the job that a failure is charged to.
 *
 * <p>Beneath it are its {@code lease}, its {@code load}, what it is told for its checkpoints
 * ({@code progress}), and whether it is {@code idle}.
 */
@NullMarked
package io.rotamq.core.worker;

import org.jspecify.annotations.NullMarked;
