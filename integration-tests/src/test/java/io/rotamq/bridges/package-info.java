/** Bridges to real, scripted and third-party brokers. */
@NullMarked
package io.rotamq.bridges;

import org.jspecify.annotations.NullMarked;
