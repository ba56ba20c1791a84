/** What operators can see of a client's connections: traffic, refusals, and why one ended. */
@NullMarked
package io.rotamq.core.connection.client;

import org.jspecify.annotations.NullMarked;
