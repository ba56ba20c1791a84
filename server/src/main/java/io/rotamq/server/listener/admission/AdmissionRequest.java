package io.rotamq.server.listener.admission;

import org.jspecify.annotations.Nullable;

/** One connection's position in the {@link Admission}, whose monitor guards it. */
public final class AdmissionRequest {

    /** The connection. Called on any thread with the monitor held, so it must not block. */
    public interface Holder {

        /** The stage that it waited for may begin. */
        void admitted();

        /** It has left that stage's queue: it waited too long, or its client has tried again. */
        void turnedAway(Stage stage);

        /** Empty if it is not known. */
        default String clientId() {
            return "";
        }

        /** Whether it has sent messages after its CONNECT and closed, without awaiting a reply. */
        default boolean hasLeftMessages() {
            return false;
        }

        /** Whether its session cannot be acquired until another node has done something. */
        default boolean isBlocked() {
            return false;
        }
    }

    @SuppressWarnings("NullAway.Init") // set when it first enters a stage
    Holder holder;

    Stage wanted = Stage.SESSION;
    Priority priority = Priority.NEW;

    /** Where it waits or has a permit; null if neither. */
    @Nullable AdmissionQueue queue;

    /** When it began to wait there, or got its permit, in milliseconds. */
    long since;

    /** Its place in the order of arrival; 0 until it first enters a stage. */
    long arrival;

    boolean countedForRate;
    boolean started;
}
