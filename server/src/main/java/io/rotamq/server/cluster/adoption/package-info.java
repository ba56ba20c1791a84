/** Adoption: a survivor recovers a dead node from its replicated store and hands its state over. */
@NullMarked
package io.rotamq.server.cluster.adoption;

import org.jspecify.annotations.NullMarked;
