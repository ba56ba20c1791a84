package io.rotamq.server.listener.admission;

/**
 * The figures of one stage of admission.
 *
 * @param delayed those of the waiting clients that have waited for two seconds or more
 * @param turnedAway the clients that waited too long or tried again, since the broker started
 */
public record StageStatus(
        Stage stage, int waiting, int delayed, int inProgress, int permits, long turnedAway) {}
