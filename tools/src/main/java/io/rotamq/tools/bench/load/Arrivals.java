package io.rotamq.tools.bench.load;

/**
 * Which of its topics a publisher's message goes to, and when. That follows from the message's
 * sequence number, so a subscriber need not parse the topic.
 */
public sealed interface Arrivals {
    /** The position of the message's topic among those of its publisher. */
    int topic(int publisher, int sequence, int topics);

    /** How many earlier messages the publisher has sent to the same topic. */
    int numberInTopic(int sequence, int topics);

    /** The time since the publisher's previous message, as a multiple of the mean. */
    default double gap(int publisher, int sequence) {
        return 1;
    }

    /** A Poisson process, each of whose messages goes to a random topic. */
    record Random(Seed seed) implements Arrivals {
        @Override
        public int topic(int publisher, int sequence, int topics) {
            return seed.random(Seed.Purpose.TOPIC, publisher, sequence).nextInt(topics);
        }

        @Override
        public int numberInTopic(int sequence, int topics) {
            throw new UnsupportedOperationException("random arrivals are not numbered");
        }

        @Override
        public double gap(int publisher, int sequence) {
            return seed.random(Seed.Purpose.GAP, publisher, sequence).nextExponential();
        }
    }

    /** One message to each topic in turn. */
    record Interleaved() implements Arrivals {
        @Override
        public int topic(int publisher, int sequence, int topics) {
            return sequence % topics;
        }

        @Override
        public int numberInTopic(int sequence, int topics) {
            return sequence / topics;
        }
    }

    /**
     * All messages of one topic, then those of the next.
     *
     * @param messages the most that one publisher sends
     */
    record Sequential(long messages) implements Arrivals {
        @Override
        public int topic(int publisher, int sequence, int topics) {
            return (int) (sequence % messages * topics / messages);
        }

        @Override
        public int numberInTopic(int sequence, int topics) {
            return sequence - (int) Math.ceilDiv(topic(0, sequence, topics) * messages, topics);
        }
    }
}
