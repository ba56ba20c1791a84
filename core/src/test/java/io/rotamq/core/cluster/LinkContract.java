package io.rotamq.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import io.rotamq.core.cluster.link.Link.Sent;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What every {@link Link} keeps. Public, because adapters in other modules pass it too. */
public abstract class LinkContract {
    private static final int FEW = 200;

    protected Link a;
    protected Link b;
    private final RecordingListener atA = new RecordingListener();
    private final RecordingListener atB = new RecordingListener();

    /** A process of a node begins, with little room for what waits; an earlier one was closed. */
    protected abstract Link open(String node, long incarnation);

    /** Where a node is reached by another; what goes there can be cut and broken. */
    protected abstract String address(String from, String to);

    /** The process of a node ends. */
    protected abstract void close(String node, Link link);

    /** The stream with frames of one node for another breaks. */
    protected abstract void breakStream(String from, String to);

    /** Nothing goes that way any more, nor is anything refused. */
    protected abstract void cut(String from, String to);

    protected abstract void heal(String from, String to);

    /** Lets what can happen come to pass, where it does not by itself. */
    protected void turn() {}

    @BeforeEach
    public void openThem() {
        a = open("a", 1);
        b = open("b", 7);
        a.listen(atA);
        b.listen(atB);
    }

    @AfterEach
    public void closeThem() {
        close("a", a);
        close("b", b);
        assertThat(atA.wasEnteredTwice() || atB.wasEnteredTwice()).isFalse();
    }

    @Test
    public void isDownToAPeerThatItWasNotToldOf() {
        assertThat(a.send("b", Frames.numbered("1"))).isEqualTo(Sent.DOWN);
        a.disconnect("b");
    }

    @Test
    public void tellsThatAPeerIsUpAndWhichProcessItIs() {
        meet();
        assertThat(atA.news()).containsExactly("b up 7");
        assertThat(atB.news()).containsExactly("a up 1");
    }

    @Test
    public void tellsAPeerThatSendsNoFramesFromOneThatIsCutOff() {
        assertThat(a.silence("b")).isEqualTo(Long.MAX_VALUE);
        meet();
        eventually(() -> a.silence("b") < 500);
        cut("b", "a");
        eventually(() -> a.silence("b") > 1_500);
        heal("b", "a");
        eventually(() -> a.silence("b") < 500);
    }

    @Test
    public void carriesEveryKindOfFrameUnchanged() {
        meet();
        Frames frames = new Frames(new Random(1), 5);
        List<Frame> sent = Frames.kinds().stream().map(frames::of).toList();
        sent.forEach(frame -> assertThat(a.send("b", frame)).isEqualTo(Sent.QUEUED));
        eventually(() -> atB.frames().size() == sent.size());
        assertThat(atB.frames().stream().map(Frames::describe))
                .containsExactlyElementsOf(sent.stream().map(Frames::describe).toList());
    }

    @Test
    public void keepsTheOrderInBothDirections() {
        meet();
        for (int i = 0; i < FEW; i++) {
            assertThat(a.send("b", Frames.numbered("a" + i))).isEqualTo(Sent.QUEUED);
            assertThat(b.send("a", Frames.numbered("b" + i))).isEqualTo(Sent.QUEUED);
        }
        eventually(() -> atB.frames().size() == FEW && atA.frames().size() == FEW);
        for (int i = 0; i < FEW; i++) {
            assertThat(Frames.text(atB.frames().get(i))).isEqualTo("a" + i);
            assertThat(Frames.text(atA.frames().get(i))).isEqualTo("b" + i);
        }
    }

    @Test
    public void answersFromWithinTheListener() {
        atB.answer(frame -> b.send("a", Frames.numbered("re " + Frames.text(frame))));
        meet();
        a.send("b", Frames.numbered("1"));
        eventually(() -> atA.frames().size() == 1);
        assertThat(Frames.text(atA.frames().getFirst())).isEqualTo("re 1");
    }

    @Test
    public void isUpAgainAfterAStreamBreaks() {
        meet();
        breakStream("a", "b");
        eventually(() -> atA.news().size() >= 3);
        assertThat(atA.news()).startsWith("b up 7", "b down", "b up 7");
        send("again");
        eventually(() -> atB.hasText("again"));
    }

    @Test
    public void deliversNothingOfAnEarlierStreamOnceTheNextIsUp() {
        meet();
        for (int stream = 1; stream <= 5; stream++) {
            for (int i = 0; i < 20; i++) {
                send(stream + " " + i);
            }
            breakStream("a", "b");
            int ups = stream + 1;
            eventually(() -> atA.count("b up 7") == ups);
        }
        send("6 last");
        eventually(() -> atB.hasText("6 last"));
        assertThat(atB.frames().stream().map(f -> Frames.text(f).charAt(0))).isSorted();
        for (int stream = 1; stream <= 5; stream++) {
            String prefix = stream + " ";
            List<String> arrived =
                    atB.frames().stream()
                            .map(Frames::text)
                            .filter(text -> text.startsWith(prefix))
                            .toList();
            for (int i = 0; i < arrived.size(); i++) {
                assertThat(arrived.get(i)).isEqualTo(prefix + i);
            }
        }
    }

    @Test
    public void noticesThatAPeerIsSilent() {
        meet();
        cut("b", "a");
        eventually(() -> atA.news().contains("b down"));
        assertThat(a.send("b", Frames.numbered("1"))).isEqualTo(Sent.DOWN);
        heal("b", "a");
        eventually(() -> atA.count("b up 7") == 2);
    }

    @Test
    public void takesOnlySoMuchForAPeerThatDoesNotTakeIt() {
        meet();
        cut("a", "b");
        int queued = 0;
        Sent sent = a.send("b", Frames.numbered("0"));
        while (sent == Sent.QUEUED && queued < 1_000_000) {
            queued++;
            sent = a.send("b", Frames.directed(queued, 1000));
        }
        // An implementation in real time may have noticed the silence by now.
        assertThat(sent).isNotEqualTo(Sent.QUEUED);
        heal("a", "b");
        eventually(() -> a.send("b", Frames.numbered("last")) == Sent.QUEUED);
        eventually(() -> atB.hasText("last"));
    }

    @Test
    public void forgetsAPeerThatIsNoneAnyMore() {
        meet();
        a.disconnect("b");
        eventually(() -> atA.news().contains("b down"));
        assertThat(a.send("b", Frames.numbered("1"))).isEqualTo(Sent.DOWN);
        eventually(() -> atB.news().contains("a down"));
        a.connect("b", 7, address("a", "b"));
        eventually(() -> atA.count("b up 7") == 2 && atB.count("a up 1") == 2);
    }

    @Test
    public void mindsNoRepetition() {
        meet();
        a.connect("b", 7, address("a", "b"));
        send("1");
        eventually(() -> atB.hasText("1"));
        assertThat(atA.news()).containsExactly("b up 7");
    }

    @Test
    public void speaksOnlyWithTheProcessThatItWasToldOf() {
        a.connect("b", 6, address("a", "b"));
        b.connect("a", 1, address("b", "a"));
        turn();
        assertThat(a.send("b", Frames.numbered("1"))).isEqualTo(Sent.DOWN);
        a.connect("b", 7, address("a", "b"));
        eventually(() -> atA.news().contains("b up 7") && atB.news().contains("a up 1"));
        assertThat(atA.news()).containsExactly("b up 7");
    }

    @Test
    public void waitsForAPeerThatDoesNotKnowThisNodeYet() {
        a.connect("b", 7, address("a", "b"));
        turn();
        assertThat(a.send("b", Frames.numbered("1"))).isEqualTo(Sent.DOWN);
        b.connect("a", 1, address("b", "a"));
        eventually(() -> atA.news().contains("b up 7"));
    }

    @Test
    public void goesOnWithTheNextProcessOfAPeer() {
        meet();
        close("b", b);
        eventually(() -> atA.news().contains("b down"));
        b = open("b", 8);
        b.listen(atB);
        b.connect("a", 1, address("b", "a"));
        a.connect("b", 8, address("a", "b"));
        eventually(() -> atA.news().contains("b up 8"));
        send("to the next");
        eventually(() -> atB.hasText("to the next"));
        assertThat(atA.count("b up 7")).isEqualTo(1);
    }

    private void send(String text) {
        assertThat(a.send("b", Frames.numbered(text))).isEqualTo(Sent.QUEUED);
    }

    /** Both know each other, and both streams are up. */
    private void meet() {
        a.connect("b", 7, address("a", "b"));
        b.connect("a", 1, address("b", "a"));
        eventually(() -> atA.news().contains("b up 7") && atB.news().contains("a up 1"));
    }

    private void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(5))
                .until(() -> {
                    turn();
                    return condition.call();
                });
    }
}
