/** Access decisions from outside the broker: HTTP hooks, and the rules that come with a login. */
@NullMarked
package io.rotamq.server.security.external;

import org.jspecify.annotations.NullMarked;
