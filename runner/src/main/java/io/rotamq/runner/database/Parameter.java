package io.rotamq.runner.database;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.rotamq.runner.handler.Job;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.sql.SQLDataException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a statement can ask of its job. */
enum Parameter {
    PAYLOAD(null),
    BYTES("bytea"),
    TOPIC(null),
    KEY(null),
    TIME("timestamptz"),
    PUBLISHER(null),
    ID(null),
    PROPERTIES("jsonb");

    private static final String NOT_IN_REPERTOIRE = "22021";

    /** Null for text, whose type PostgreSQL infers as it does for a quoted literal. */
    private final @Nullable String postgresType;

    Parameter(@Nullable String postgresType) {
        this.postgresType = postgresType;
    }

    /** As a statement spells it. */
    String label() {
        return ":" + name().toLowerCase(Locale.ROOT);
    }

    /** The spaces keep it apart from a {@code ?} operator. */
    String placeholder(boolean postgres) {
        return postgres && postgresType != null ? " CAST(? AS " + postgresType + ") " : " ? ";
    }

    @Nullable Object of(Job job) throws SQLDataException {
        return switch (this) {
            case PAYLOAD -> text(job.payload());
            case BYTES -> job.payload();
            case TOPIC -> job.topic();
            case KEY -> job.key();
            case TIME -> job.metadata().get("time");
            case PUBLISHER -> job.publisher();
            case ID -> job.id();
            case PROPERTIES -> job.properties();
        };
    }

    /** Replacing the bad bytes would store something that the device did not send. */
    private static String text(byte[] payload) throws SQLDataException {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(payload)).toString();
        } catch (CharacterCodingException e) {
            throw new SQLDataException(
                    "the payload is not UTF-8, as :payload needs; :bytes takes any payload",
                    NOT_IN_REPERTOIRE,
                    e);
        }
    }
}
