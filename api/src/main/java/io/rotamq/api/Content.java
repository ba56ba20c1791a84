package io.rotamq.api;

/** A response body with its media type. */
public record Content(String type, byte[] body) {}
