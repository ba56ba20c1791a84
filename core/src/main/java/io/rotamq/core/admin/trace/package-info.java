/** Bounded recordings of what happens to the messages of a client, topic filter or group. */
@NullMarked
package io.rotamq.core.admin.trace;

import org.jspecify.annotations.NullMarked;
