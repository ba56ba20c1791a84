/** Tests of {@code rotamq bench} against real brokers. */
@NullMarked
package io.rotamq.loadtesting;

import org.jspecify.annotations.NullMarked;
