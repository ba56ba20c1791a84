/** Forwards messages between nodes: sending, receiving, answers, credit and redelivery. */
@NullMarked
package io.rotamq.core.cluster.forward;

import org.jspecify.annotations.NullMarked;
