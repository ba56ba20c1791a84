/** Tries a sequence of admin requests on a copy of the broker's definitions. */
@NullMarked
package io.rotamq.server.dryrun;

import org.jspecify.annotations.NullMarked;
