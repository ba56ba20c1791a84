/** Serves the web dashboard, whose source is in the resource directory {@code dashboard}. */
@NullMarked
package io.rotamq.server.dashboard;

import org.jspecify.annotations.NullMarked;
