package io.rotamq.core.stream.log;

import io.rotamq.mqtt.Internal;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Who waits for each record of a batch. */
@Internal
public final class AppendListeners {
    private final List<@Nullable AppendListener> byRecord = new ArrayList<>();

    public void add(@Nullable AppendListener listener) {
        byRecord.add(listener);
    }

    /** The records whose failure no listener would report. */
    public int unawaited() {
        return Collections.frequency(byRecord, null);
    }

    public void failed() {
        for (AppendListener listener : byRecord) {
            if (listener != null) {
                listener.appended(false);
            }
        }
    }

    /** The batch is committed, but for the records with these indexes. */
    public void stored(BitSet refused) {
        for (int i = 0; i < byRecord.size(); i++) {
            AppendListener listener = byRecord.get(i);
            if (listener != null && refused.get(i)) {
                listener.refused();
            } else if (listener != null) {
                listener.appended(true);
            }
        }
    }
}
