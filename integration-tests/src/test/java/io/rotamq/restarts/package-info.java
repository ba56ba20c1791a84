/**
 * Tests with a restart of the broker in the middle: what was promised before it holds after it,
 * whether it was stopped or killed.
 */
@NullMarked
package io.rotamq.restarts;

import org.jspecify.annotations.NullMarked;
