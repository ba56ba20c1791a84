/** The lifecycle of sessions: creation, takeover, disconnection, wills, expiry and end. */
@NullMarked
package io.rotamq.core.session.lifecycle;

import org.jspecify.annotations.NullMarked;
