/** The API's resources: nodes, groups, clients, retained messages, sharing rules and backups. */
@NullMarked
package io.rotamq.server.api.resource;

import org.jspecify.annotations.NullMarked;
