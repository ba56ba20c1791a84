/** Following, retrying, delaying, replaying and purging jobs, and their dead letters. */
package io.rotamq.jobs;
