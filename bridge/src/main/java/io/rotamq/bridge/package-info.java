/** Runs the bridges to other brokers on one thread of their own, and reports on them. */
@NullMarked
package io.rotamq.bridge;

import org.jspecify.annotations.NullMarked;
