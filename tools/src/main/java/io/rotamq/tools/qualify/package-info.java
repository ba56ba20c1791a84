/** The command {@code rotamq qualify} and its checks of shared and overlapping subscriptions. */
@NullMarked
package io.rotamq.tools.qualify;

import org.jspecify.annotations.NullMarked;
