/** The explain and trace routes: they ask every node, merge the answers and put them into words. */
@Internal
@NullMarked
package io.rotamq.server.explain;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
