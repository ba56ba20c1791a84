/** Failed deliveries: how often a message failed, and the dead letter that it finally becomes. */
@NullMarked
package io.rotamq.core.job.retry;

import org.jspecify.annotations.NullMarked;
