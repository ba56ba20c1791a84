/** The jobs of durable groups over all partitions: listing, finding, retrying and skipping them. */
@NullMarked
package io.rotamq.server.group.jobs;

import org.jspecify.annotations.NullMarked;
