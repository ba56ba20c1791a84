package io.rotamq.runner.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Gives a session the time zone and date style that it would have under libpq. The driver sends its
 * own in the startup message, where they override the server's, the database's and the role's. It
 * has no option against that, and only a superuser could look the server's up afterwards.
 *
 * <p>So dates may come back in any style. Read them as numbers, not with {@code getTimestamp}.
 */
final class Startup {
    private static final int PROTOCOL_MAJOR = 3;
    private static final int HEADER_BYTES = 8;
    private static final int MAX_INSPECTED_BYTES = 1 << 16;
    private static final Set<String> OF_DRIVER = Set.of("TimeZone", "DateStyle");
    private static final Map<String, String> VARIABLES =
            Map.of("PGTZ", "timezone", "PGDATESTYLE", "datestyle", "PGGEQO", "geqo");

    private final Map<String, String> settings = new LinkedHashMap<>();

    Startup(Environment environment) {
        VARIABLES.forEach((variable, setting) -> {
            String value = environment.variable(variable);
            if (value != null && !value.equalsIgnoreCase("default")) {
                settings.put(setting, value);
            }
        });
    }

    /** Holds the first message back until it is flushed, and passes on all that follows. */
    OutputStream filter(OutputStream socket) {
        return new FilterOutputStream(socket) {
            private @Nullable ByteArrayOutputStream first = new ByteArrayOutputStream();

            @Override
            public void write(int value) throws IOException {
                (first == null ? out : first).write(value);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                (first == null ? out : first).write(bytes, offset, length);
            }

            @Override
            public void flush() throws IOException {
                if (first != null && first.size() >= HEADER_BYTES) {
                    byte[] message = first.toByteArray();
                    first = null;
                    out.write(rewritten(message));
                }
                out.flush();
            }
        };
    }

    private byte[] rewritten(byte[] message) {
        int version = ByteBuffer.wrap(message).getInt(Integer.BYTES);
        if (version >>> 16 != PROTOCOL_MAJOR) {
            return message; // a request to cancel a statement
        }
        String[] words =
                new String(message, HEADER_BYTES, message.length - HEADER_BYTES, UTF_8)
                        .split("\0", -1);
        StringBuilder text = new StringBuilder();
        for (int i = 0; !words[i].isEmpty(); i += 2) {
            if (!OF_DRIVER.contains(words[i])) {
                text.append(words[i]).append('\0').append(words[i + 1]).append('\0');
            }
        }
        settings.forEach((name, value) -> text.append(name + '\0' + value + '\0'));
        byte[] body = text.append('\0').toString().getBytes(UTF_8);
        int length = HEADER_BYTES + body.length;
        return ByteBuffer.allocate(length).putInt(length).putInt(version).put(body).array();
    }

    /** Hides the session's date style, since the driver closes a connection that has not ISO. */
    InputStream filter(InputStream socket) {
        return new FilterInputStream(socket) {
            private ByteArrayInputStream message = new ByteArrayInputStream(new byte[0]);
            private boolean starting = true;

            @Override
            public int read() throws IOException {
                return source().read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return source().read(bytes, offset, length);
            }

            @Override
            public long skip(long count) throws IOException {
                return source().skip(count);
            }

            @Override
            public int available() throws IOException {
                return starting || message.available() > 0 ? message.available() : in.available();
            }

            private InputStream source() throws IOException {
                while (starting && message.available() == 0) {
                    byte[] next = nextMessage(new DataInputStream(in));
                    starting = next[0] != 'Z'; // ReadyForQuery
                    message = new ByteArrayInputStream(isDateStyle(next) ? new byte[0] : next);
                }
                return message.available() > 0 ? message : in;
            }
        };
    }

    private static byte[] nextMessage(DataInputStream in) throws IOException {
        byte type = in.readByte();
        int length = in.readInt();
        if (length < Integer.BYTES || length > MAX_INSPECTED_BYTES) {
            throw new IOException("the server did not answer as PostgreSQL does");
        }
        ByteBuffer message = ByteBuffer.allocate(1 + length).put(type).putInt(length);
        in.readFully(message.array(), message.position(), message.remaining());
        return message.array();
    }

    private static boolean isDateStyle(byte[] message) {
        int header = 1 + Integer.BYTES;
        return message[0] == 'S' // ParameterStatus
                && new String(message, header, message.length - header, UTF_8)
                        .startsWith("DateStyle\0");
    }
}
