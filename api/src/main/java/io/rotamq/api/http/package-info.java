/** The HTTP server of the admin port, with blocking calls. Only this package knows Jetty. */
@NullMarked
package io.rotamq.api.http;

import org.jspecify.annotations.NullMarked;
