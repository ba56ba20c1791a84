/** Publishing over HTTP: parses a request and waits for its acknowledgement. */
@NullMarked
package io.rotamq.server.admin.publish;

import org.jspecify.annotations.NullMarked;
