package io.rotamq.tools.client;

import io.netty.handler.ssl.SslContext;
import org.jspecify.annotations.Nullable;

/** A broker's address, with the TLS context and login that every connection to it uses. */
public record Endpoint(
        BrokerAddress address,
        @Nullable SslContext tls,
        @Nullable String username,
        byte @Nullable [] password) {}
