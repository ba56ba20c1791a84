package io.rotamq.core.connection.client;

/** The PUBLISH packets of one connection, seen from the broker, and their payload bytes. */
public record Traffic(
        long messagesReceived, long bytesReceived, long messagesSent, long bytesSent) {
    public static final Traffic NONE = new Traffic(0, 0, 0, 0);
}
