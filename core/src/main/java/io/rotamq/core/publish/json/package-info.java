/** Reads one field of a JSON payload, for routing keys and for the gate. */
@NullMarked
package io.rotamq.core.publish.json;

import org.jspecify.annotations.NullMarked;
