/**
 * What a feature needs to add routes, metrics and health checks to the admin API, and to query all
 * nodes.
 */
@NullMarked
package io.rotamq.api;

import org.jspecify.annotations.NullMarked;
