/** Predicts the deliveries of a message by dry runs of the code that routes real ones. */
@NullMarked
package io.rotamq.core.admin.explain;

import org.jspecify.annotations.NullMarked;
