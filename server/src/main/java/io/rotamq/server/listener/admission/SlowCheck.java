package io.rotamq.server.listener.admission;

/**
 * The kind of check that a login needs.
 *
 * @param permits how many such checks are worth having in progress
 */
public record SlowCheck(Stage stage, int permits) {}
