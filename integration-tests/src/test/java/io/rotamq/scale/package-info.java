/** Large numbers of connections, subscriptions and messages. */
package io.rotamq.scale;
