/** The lifecycle of sessions: creation, takeover, disconnection, wills, expiry and end. */
@NullMarked
package io.rotamq.core.lifecycle;

import org.jspecify.annotations.NullMarked;
