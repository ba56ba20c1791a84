package io.rotamq.worker.position;

/** How a delivered job relates to those that its checkpoint has passed. */
public enum Match {
    /** It is to be applied. */
    NEW,
    /** It was never applied, and a later job was. */
    LEFT_OUT,
    /** It has been applied or refused. */
    COPY,
    /** Another job has had its position, so the broker's data has been copied. */
    CONFLICT,
    /** It is older than all that a checkpoint of 1.0.0 remembered, which took it as applied. */
    ASSUMED,
    /** The same, where that checkpoint had seen records out of order. */
    DOUBTFUL
}
