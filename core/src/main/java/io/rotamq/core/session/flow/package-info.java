/** Flow control of deliveries: a session's credit, and the limit of each membership. */
@NullMarked
package io.rotamq.core.session.flow;

import org.jspecify.annotations.NullMarked;
