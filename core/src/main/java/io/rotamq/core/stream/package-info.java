/**
 * Streams as the rest of the broker sees them: declaring, capturing publishes, and feeding share
 * groups.
 */
@NullMarked
package io.rotamq.core.stream;

import org.jspecify.annotations.NullMarked;
