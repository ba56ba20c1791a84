/** Starts and stops a broker's streams, and connects them to slots and to the cold tier. */
@NullMarked
package io.rotamq.server.stream.lifecycle;

import org.jspecify.annotations.NullMarked;
