/** The settings of a cluster folder: its peers, its CAs, and the values that follow from them. */
@NullMarked
package io.rotamq.config.peers;

import org.jspecify.annotations.NullMarked;
