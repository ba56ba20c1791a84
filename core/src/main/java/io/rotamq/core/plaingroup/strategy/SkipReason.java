package io.rotamq.core.plaingroup.strategy;

import io.rotamq.core.session.flow.Window;

/** Why a worker was skipped. The names appear in traces and explanations. */
public enum SkipReason {
    DISCONNECTED,
    WINDOW_FULL,
    SOCKET_FULL,
    TOO_LARGE,
    /** It subscribed at QoS 0, and the group's order depends on acknowledgements. */
    QOS_TOO_LOW;

    static SkipReason of(long refusal) {
        if (refusal == Window.OFFLINE) {
            return DISCONNECTED;
        }
        return refusal == Window.BLOCKED ? SOCKET_FULL : WINDOW_FULL;
    }
}
