/** Serves the web dashboard, whose source is in the resource directory {@code dashboard}. */
@NullMarked
package io.rotamq.server.admin.dashboard;

import org.jspecify.annotations.NullMarked;
