/** Malformed input, greedy and slow clients, and large numbers: none may harm the other clients. */
@NullMarked
package io.rotamq.robustness;

import org.jspecify.annotations.NullMarked;
