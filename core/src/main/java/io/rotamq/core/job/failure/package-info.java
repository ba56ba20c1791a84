/**
 * What a durable group remembers of its failing jobs: their attempts, how long they have been
 * failing, and the keys whose last job was given up.
 */
@NullMarked
package io.rotamq.core.job.failure;

import org.jspecify.annotations.NullMarked;
