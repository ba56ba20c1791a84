/** Reads one field of a JSON payload, for routing keys and for the gate. */
@NullMarked
package io.rotamq.core.json;

import org.jspecify.annotations.NullMarked;
