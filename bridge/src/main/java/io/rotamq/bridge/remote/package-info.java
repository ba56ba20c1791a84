/** A bridge as a client of the remote broker. */
@NullMarked
package io.rotamq.bridge.remote;

import org.jspecify.annotations.NullMarked;
