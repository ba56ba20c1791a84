/**
 * The admin port's HTTP server: its listener, route table, health probes and OpenAPI document.
 *
 * <p>Beneath it are who may use it ({@code access}), the {@code dashboard}, and the routes about
 * nodes, clients and topics. Other routes are with their subject.
 */
@NullMarked
package io.rotamq.server.admin;

import org.jspecify.annotations.NullMarked;
