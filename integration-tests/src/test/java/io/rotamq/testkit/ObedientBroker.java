package io.rotamq.testkit;

import io.rotamq.core.Node;
import io.rotamq.server.Broker;
import io.rotamq.server.cli.Main;
import io.rotamq.storage.PowerCut;
import io.rotamq.storage.RocksDbStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * The program as it is, which besides obeys a test, line by line of its standard input:
 *
 * <pre>
 *     kick CLIENT   removes a client and its session; answered with whether there was such a client
 *     cut GROUPS    after so many more commits there is no power: the process ends, and what the
 *                   disk of its store is left with is in the copy that was asked for
 * </pre>
 */
final class ObedientBroker {
    /** Where the store is to be as the end of its power leaves it; a system property. */
    static final String COPY = "rotamq.test.copy";

    private ObedientBroker() {}

    /** As {@link Main#main}. */
    public static void main(String... arguments) {
        String copy = System.getProperty(COPY);
        PowerCut power =
                copy == null
                        ? null
                        : new PowerCut(
                                Path.of(copy), new Random(), () -> Runtime.getRuntime().halt(1));
        new Main(
                        configuration -> {
                            Broker broker =
                                    Broker.start(
                                            configuration,
                                            power == null ? RocksDbStore::open : power::open);
                            Thread.ofPlatform().daemon().start(() -> obey(broker.node(), power));
                            return broker;
                        })
                .runAndExit(arguments);
    }

    private static void obey(Node node, @Nullable PowerCut power) {
        try (BufferedReader in =
                new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                String[] words = line.split(" ", 2);
                if (words[0].equals("kick")) {
                    System.out.println(node.kick(words[1]));
                } else if (power != null) {
                    power.after(Integer.parseInt(words[1]));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
