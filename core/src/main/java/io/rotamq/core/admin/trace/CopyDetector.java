package io.rotamq.core.admin.trace;

import io.rotamq.core.admin.trace.TraceEvent.Copy;
import io.rotamq.core.admin.trace.TraceEvent.Field;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Recognises a client's further copies of a message among the sends that one trace records. */
final class CopyDetector {
    private record Sent(String client, String message, String group) {}

    private record Content(String client, String topic, int payloadHash) {}

    private final Set<Sent> sent = new HashSet<>();

    /**
     * A stream's record has another id than the live message, so those two are paired by content.
     */
    private final Set<Content> live = new HashSet<>();

    /** Null for a first copy. */
    @Nullable Copy classify(EventBuilder send) {
        String client = send.text(Field.CLIENT);
        String message = send.text(Field.MESSAGE);
        String group = send.text(Field.GROUP);
        boolean repeated = !sent.add(new Sent(client, message, ""));
        if (!group.isEmpty() && !sent.add(new Sent(client, message, group))) {
            return Copy.REDISPATCH;
        }
        Content content =
                new Content(client, send.text(Field.TOPIC), Arrays.hashCode(send.payload()));
        if (send.fields().containsKey(Field.STREAM)) {
            repeated |= live.contains(content);
        } else {
            live.add(content);
        }
        return repeated ? Copy.OVERLAP : null;
    }
}
