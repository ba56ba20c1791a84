/**
 * A client and a broker for tests over real sockets. The client has its own codec, so that it
 * judges the broker from outside, and it is strict: a packet the standard forbids a server to send
 * fails the test that read it.
 *
 * <p>The client is in the module {@code server}, whose tests of the transport need it too. The
 * brokers and clusters are in {@code integration-tests}.
 */
@NullMarked
package io.rotamq.testkit;

import org.jspecify.annotations.NullMarked;
