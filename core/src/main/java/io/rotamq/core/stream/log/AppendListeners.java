package io.rotamq.core.stream.log;

import io.rotamq.core.stream.model.Placement;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Who waits for each record of a batch. */
public final class AppendListeners {
    private final List<@Nullable AppendListener> byRecord = new ArrayList<>();

    public void add(@Nullable AppendListener listener) {
        byRecord.add(listener);
    }

    /** The records whose failure no listener would report. */
    public int unawaited() {
        return Collections.frequency(byRecord, null);
    }

    /** The indexes of the records whose place is asked for. */
    public List<Integer> wantingPlacement() {
        List<Integer> wanted = List.of();
        for (int i = 0; i < byRecord.size(); i++) {
            if (onPlaced(i) != null) {
                wanted = wanted.isEmpty() ? new ArrayList<>() : wanted;
                wanted.add(i);
            }
        }
        return wanted;
    }

    public void placed(int index, Placement placement) {
        Consumer<Placement> then = index < byRecord.size() ? onPlaced(index) : null;
        if (then != null) {
            then.accept(placement);
        }
    }

    private @Nullable Consumer<Placement> onPlaced(int index) {
        AppendListener listener = byRecord.get(index);
        return listener == null ? null : listener.onPlaced();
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
