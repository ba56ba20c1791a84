/** Bridges to real, scripted and third-party brokers. */
@NullMarked
package io.rotamq.bridge;

import org.jspecify.annotations.NullMarked;
