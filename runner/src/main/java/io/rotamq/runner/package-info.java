/**
 * {@code rotamq work}: a worker that hands each job to a command or an HTTP endpoint. One event
 * loop owns the connection and all job state; each running job has a virtual thread.
 */
@Internal
@NullMarked
package io.rotamq.runner;

import io.rotamq.worker.annotation.Internal;
import org.jspecify.annotations.NullMarked;
