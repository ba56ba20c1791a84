/** Non-shared subscriptions in the admin API: the list of all, and subscribing over HTTP. */
@NullMarked
package io.rotamq.server.admin.subscription;

import org.jspecify.annotations.NullMarked;
