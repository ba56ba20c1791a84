/** What nodes say to each other: the frames, their identifiers, and the port that carries them. */
@NullMarked
package io.rotamq.core.link;

import org.jspecify.annotations.NullMarked;
