package io.rotamq.core.cluster;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Remembers what a listener hears; of one peer on one thread at a time, as it is promised. */
public final class RecordingListener implements Link.Listener {
    private final List<String> news = new ArrayList<>();
    private final List<Frame> frames = new ArrayList<>();
    private final AtomicInteger inside = new AtomicInteger();
    private volatile boolean enteredTwice;
    private volatile Consumer<Frame> answer = frame -> {};

    /** From now on this is done with each frame. */
    public void answer(Consumer<Frame> action) {
        answer = action;
    }

    @Override
    public void received(String node, Frame frame) {
        enter();
        synchronized (this) {
            frames.add(frame);
        }
        answer.accept(frame);
        inside.decrementAndGet();
    }

    @Override
    public void up(String node, long incarnation) {
        add(node + " up " + incarnation);
    }

    @Override
    public void down(String node, String reason) {
        add(node + " down");
    }

    private void add(String text) {
        enter();
        synchronized (this) {
            news.add(text);
        }
        inside.decrementAndGet();
    }

    private void enter() {
        if (inside.incrementAndGet() > 1) {
            enteredTwice = true;
        }
    }

    /** Whether two were inside at a time. */
    public boolean wasEnteredTwice() {
        return enteredTwice;
    }

    /** What was told of streams. */
    public synchronized List<String> news() {
        return List.copyOf(news);
    }

    public long count(String text) {
        return news().stream().filter(text::equals).count();
    }

    public synchronized List<Frame> frames() {
        return List.copyOf(frames);
    }

    /** Whether such a {@linkplain Frames#numbered numbered} frame came. */
    public boolean hasText(String text) {
        return frames().stream().anyMatch(frame -> Frames.text(frame).equals(text));
    }
}
