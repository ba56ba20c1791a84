package io.rotamq.core.stream;

import java.util.List;
import java.util.OptionalLong;

/** The lines of the broker's answer to a heartbeat. */
record HeartbeatAnswer(String text) {
    List<String> all(String word) {
        return text.lines()
                .map(line -> line.split(" "))
                .filter(line -> line.length > 1 && line[0].equals(word))
                .map(line -> line[1])
                .toList();
    }

    OptionalLong number(String word) {
        return all(word).stream().mapToLong(Long::parseLong).findFirst();
    }
}
