/** Reads the file of {@code rotamq apply}, which declares groups, streams and access rules. */
@NullMarked
package io.rotamq.config.declaration;

import org.jspecify.annotations.NullMarked;
