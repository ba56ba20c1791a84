package io.rotamq.core.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.cluster.link.Frame;
import io.rotamq.core.cluster.link.Link;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SimLinkTest extends LinkContract {
    private final SimNetwork network = new SimNetwork(new Random(4), 1000);

    @Override
    protected Link open(String node, long incarnation) {
        return network.join(node, incarnation);
    }

    @Override
    protected String address(String from, String to) {
        return to;
    }

    @Override
    protected void close(String node, Link link) {
        network.crash(node);
    }

    @Override
    protected void breakStream(String from, String to) {
        network.breakStream(from, to);
    }

    @Override
    protected void cut(String from, String to) {
        network.cut(from, to);
    }

    @Override
    protected void heal(String from, String to) {
        network.heal(from, to);
    }

    @Override
    protected void turn() {
        network.run();
    }

    @Test
    void keepsItsPromisesWhateverTheSeed() {
        boolean late = false;
        for (int seed = 0; seed < 300; seed++) {
            late |= rainyDay(seed);
        }
        // It is as unkind as it may be: the tests that use it rely on that.
        assertThat(late).as("something arrived after its stream was told to be down").isTrue();
    }

    /** Frames carry the number of their stream; says whether one came after that was down. */
    private static boolean rainyDay(int seed) {
        Random random = new Random(seed);
        SimNetwork network = new SimNetwork(random, 20);
        SimLink a = network.join("a", 1);
        SimLink b = network.join("b", 1);
        RecordingListener atA = new RecordingListener();
        boolean[] late = new boolean[1];
        a.listen(atA);
        RecordingListener atB = new RecordingListener();
        b.listen(atB);
        atB.answer(frame -> late[0] |= atA.count("b down") >= stream(frame));
        a.connect("b", 1, "b");
        b.connect("a", 1, "a");
        for (int i = 0; i < 400; i++) {
            weather(network, random);
            network.step();
            a.send("b", Frames.numbered(atA.count("b up 1") + " " + i));
        }
        List<Integer> streams = atB.frames().stream().map(SimLinkTest::stream).toList();
        assertThat(streams).as("seed %d", seed).isSorted();
        assertThat(atB.frames().stream().map(SimLinkTest::number)).isSorted();
        return late[0];
    }

    private static void weather(SimNetwork network, Random random) {
        switch (random.nextInt(40)) {
            case 0 -> network.cut("a", "b");
            case 1 -> network.cut("b", "a");
            case 2, 3 -> network.heal("a", "b");
            case 4, 5 -> network.heal("b", "a");
            case 6 -> network.pause("b");
            case 7, 8 -> network.resume("b");
            case 9 -> network.breakStream("a", "b");
            default -> {}
        }
    }

    private static int stream(Frame frame) {
        return Integer.parseInt(Frames.text(frame).split(" ", 2)[0]);
    }

    private static int number(Frame frame) {
        return Integer.parseInt(Frames.text(frame).split(" ", 2)[1]);
    }

    @Test
    void doesTheSameForTheSameSeed() {
        assertThat(diary(5)).isEqualTo(diary(5)).isNotEqualTo(diary(6));
    }

    private static String diary(int seed) {
        Random random = new Random(seed);
        SimNetwork network = new SimNetwork(random, 20);
        StringBuilder diary = new StringBuilder();
        for (String node : List.of("a", "b", "c")) {
            SimLink link = network.join(node, 1);
            RecordingListener ear = new RecordingListener();
            ear.answer(frame -> diary.append(node).append(Frames.text(frame)).append(' '));
            link.listen(ear);
        }
        return run(network, random, diary);
    }

    private static String run(SimNetwork network, Random random, StringBuilder diary) {
        List<String> names = List.of("a", "b", "c");
        for (String from : names) {
            names.stream()
                    .filter(to -> !to.equals(from))
                    .forEach(to -> network.link(from).connect(to, 1, to));
        }
        for (int i = 0; i < 300; i++) {
            weather(network, random);
            network.step();
            String from = names.get(i % 3);
            String to = names.get(random.nextInt(3));
            network.link(from).send(to, Frames.numbered("" + i));
        }
        network.run();
        return diary.toString();
    }

    @Test
    void standsStillWhilePausedAndGoesOnLater() {
        RecordingListener atA = new RecordingListener();
        RecordingListener atB = new RecordingListener();
        a.listen(atA);
        b.listen(atB);
        a.connect("b", 7, "b");
        b.connect("a", 1, "a");
        network.run();
        network.pause("b");
        a.send("b", Frames.numbered("1"));
        network.run();
        assertThat(atA.news()).containsExactly("b up 7", "b down");
        assertThat(atB.frames()).isEmpty();
        network.resume("b");
        network.run();
        assertThat(atA.news()).containsExactly("b up 7", "b down", "b up 7");
    }
}
