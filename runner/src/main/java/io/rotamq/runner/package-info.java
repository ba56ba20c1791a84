/**
 * {@code rotamq work}: a worker that hands each job to a command or an HTTP endpoint. One event
 * loop owns the connection and all job state; each running job has a virtual thread.
 */
@NullMarked
package io.rotamq.runner;

import org.jspecify.annotations.NullMarked;
