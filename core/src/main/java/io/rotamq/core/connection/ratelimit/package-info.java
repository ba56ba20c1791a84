/** Rate limits of clients and listeners, and the token buckets that enforce them. */
@NullMarked
package io.rotamq.core.connection.ratelimit;

import org.jspecify.annotations.NullMarked;
