/** Rate limits of clients and listeners, and the token buckets that enforce them. */
@Internal
@NullMarked
package io.rotamq.core.ratelimit;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
