/** What nodes with replicated stores add so that one can restart elsewhere and lose nothing. */
@NullMarked
package io.rotamq.core.cluster.adoption;

import org.jspecify.annotations.NullMarked;
