/** The explain and trace routes: they ask every node, merge the answers and put them into words. */
@NullMarked
package io.rotamq.server.monitoring.explain;

import org.jspecify.annotations.NullMarked;
