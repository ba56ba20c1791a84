/** The API's resources: nodes, groups, clients, retained messages, sharing rules and backups. */
@Internal
@NullMarked
package io.rotamq.server.api.resource;

import io.rotamq.mqtt.Internal;
import org.jspecify.annotations.NullMarked;
