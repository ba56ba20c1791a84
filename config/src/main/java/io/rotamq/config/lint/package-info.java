/**
 * Checks across settings: errors for conflicts, and warnings for values that are probably
 * unintended.
 */
@NullMarked
package io.rotamq.config.lint;

import org.jspecify.annotations.NullMarked;
