/** The API's resources: nodes, groups, clients, retained messages, sharing rules and backups. */
@NullMarked
package io.rotamq.server.admin.resource;

import org.jspecify.annotations.NullMarked;
