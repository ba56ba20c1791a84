/** The type and key that workers choose for a plain group, and how they combine with rules. */
@NullMarked
package io.rotamq.core.plaingroup.choice;

import org.jspecify.annotations.NullMarked;
