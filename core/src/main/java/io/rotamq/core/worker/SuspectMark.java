package io.rotamq.core.worker;

import io.rotamq.core.job.retry.Suspicion;
import io.rotamq.mqtt.Publish;
import io.rotamq.mqtt.UserProperties;
import java.util.Arrays;

/**
 * Carries a delivery's {@link Suspicion} from its partition to its worker's connection, as a last
 * user property. Nodes of any release forward that, and a publisher cannot forge it, since the
 * broker's other properties follow the publisher's.
 */
public final class SuspectMark {
    private static final byte[] SUSPECT = mark("suspect");
    private static final byte[] LAST_ATTEMPT = mark("last-attempt");

    private SuspectMark() {}

    public static byte[] add(byte[] properties, Suspicion suspicion) {
        if (suspicion == Suspicion.NONE) {
            return properties;
        }
        byte[] mark = markOf(suspicion);
        byte[] marked = Arrays.copyOf(properties, properties.length + mark.length);
        System.arraycopy(mark, 0, marked, properties.length, mark.length);
        return marked;
    }

    static Suspicion of(Publish publish) {
        if (endsWith(publish.properties(), SUSPECT)) {
            return Suspicion.SUSPECT;
        }
        return endsWith(publish.properties(), LAST_ATTEMPT)
                ? Suspicion.LAST_ATTEMPT
                : Suspicion.NONE;
    }

    static Publish remove(Publish publish, Suspicion suspicion) {
        byte[] all = publish.properties();
        return suspicion == Suspicion.NONE
                ? publish
                : publish.withProperties(Arrays.copyOf(all, all.length - markOf(suspicion).length));
    }

    private static byte[] markOf(Suspicion suspicion) {
        return suspicion == Suspicion.SUSPECT ? SUSPECT : LAST_ATTEMPT;
    }

    private static boolean endsWith(byte[] properties, byte[] mark) {
        int from = properties.length - mark.length;
        return from >= 0
                && Arrays.equals(properties, from, properties.length, mark, 0, mark.length);
    }

    private static byte[] mark(String value) {
        return UserProperties.append(Publish.NO_PROPERTIES, "rotamq-suspicion", value);
    }
}
