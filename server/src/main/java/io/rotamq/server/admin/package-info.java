/** The admin port's HTTP server: its listener, route table, health probes and OpenAPI document. */
@NullMarked
package io.rotamq.server.admin;

import org.jspecify.annotations.NullMarked;
