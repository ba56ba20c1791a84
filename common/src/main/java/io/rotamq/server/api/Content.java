package io.rotamq.server.api;

/** A response body with its media type. */
public record Content(String type, byte[] body) {}
