package io.rotamq.cluster;

import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * The link's only gRPC method: a bidirectional stream with frames in one direction and heartbeats
 * in the other. Each gRPC message is a batch of frames in the link's own encoding.
 */
final class StreamMethod {
    private static final String SERVICE = "io.rotamq.Link";

    static final MethodDescriptor<byte[], byte[]> DESCRIPTOR =
            MethodDescriptor.<byte[], byte[]>newBuilder()
                    .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                    .setFullMethodName(MethodDescriptor.generateFullMethodName(SERVICE, "Stream"))
                    .setRequestMarshaller(new Bytes())
                    .setResponseMarshaller(new Bytes())
                    .build();

    private StreamMethod() {}

    static ServerServiceDefinition service(ServerCallHandler<byte[], byte[]> handler) {
        return ServerServiceDefinition.builder(SERVICE).addMethod(DESCRIPTOR, handler).build();
    }

    /** Passes messages through as byte arrays. */
    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new Source(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                if (stream instanceof KnownLength) {
                    // gRPC has buffered the whole message, so its length is exact.
                    byte[] bytes = new byte[stream.available()];
                    int read = stream.readNBytes(bytes, 0, bytes.length);
                    if (read == bytes.length) {
                        return bytes;
                    }
                }
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Tells gRPC the length in advance, so that it allocates one buffer of that size. */
    private static final class Source extends ByteArrayInputStream implements KnownLength {
        Source(byte[] bytes) {
            super(bytes);
        }
    }
}
