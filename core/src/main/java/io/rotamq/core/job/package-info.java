/**
 * What becomes of a job that does not succeed at once: its retries ({@code retry}), what its group
 * remembers of them ({@code failure}), an operator's requests about it ({@code request}), and its
 * dead letter ({@code deadletter}).
 */
@NullMarked
package io.rotamq.core.job;

import org.jspecify.annotations.NullMarked;
