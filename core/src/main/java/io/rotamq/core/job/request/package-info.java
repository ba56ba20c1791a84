/** What operators ask about the jobs of a durable group: listing, retrying and skipping them. */
@NullMarked
package io.rotamq.core.job.request;

import org.jspecify.annotations.NullMarked;
