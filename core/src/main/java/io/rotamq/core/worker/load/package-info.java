/** How much work a group has, and how long its jobs take. */
@NullMarked
package io.rotamq.core.worker.load;

import org.jspecify.annotations.NullMarked;
