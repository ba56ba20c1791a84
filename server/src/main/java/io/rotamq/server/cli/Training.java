package io.rotamq.server.cli;

import io.rotamq.commands.terminal.CommandContext;
import io.rotamq.formats.tls.TlsRuntime;
import io.rotamq.server.Broker;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Runs the usual commands in one process, from which the build makes their AOT cache. It is in the
 * jar because a cache fits only the class path that trained it.
 */
final class Training {
    private static final String COMMANDS =
            """
            --help
            version
            groups create --help
            groups lst
            cluster init --peers n1=127.0.0.1:1,n2=127.0.0.1:11,n3=127.0.0.1:21 -o HOME/conf
            config check --config HOME/conf/rotamq.yaml
            context add training --admin ADDRESS
            context list
            status --admin https://ADDRESS --config HOME/conf/rotamq.yaml
            groups create pool jobs/# --key topic-level:2
            publish jobs/1 payload
            status
            status --json
            groups list
            groups show pool
            groups jobs pool
            groups dead-letters pool
            groups set pool --max-attempts 3
            streams list
            streams show pool
            streams read pool
            clients list
            retained list
            delayed list
            bridges list
            users list
            acl list
            cluster status
            doctor
            explain --topic jobs/1
            completion --line=rotamq_groups_show_
            completion --line=rotamq_start_--set_
            """;

    private Training() {}

    /** Takes the HOST:PORT of a scratch broker's admin port, and a scratch directory. */
    public static void main(String... arguments) {
        TlsRuntime.configure();
        PrintWriter nowhere = new PrintWriter(Writer.nullWriter());
        PrintWriter err = new PrintWriter(System.err, true, StandardCharsets.UTF_8);
        CommandContext context =
                new CommandContext(Map.of("HOME", arguments[1]), nowhere, err, _ -> null);
        for (String command : COMMANDS.lines().toList()) {
            String[] words = command.split(" ");
            for (int i = 0; i < words.length; i++) {
                words[i] =
                        words[i].replace('_', ' ')
                                .replace("ADDRESS", arguments[0])
                                .replace("HOME", arguments[1]);
            }
            // Without the context, a command would go to whatever listens on the default port.
            if (new Main(Broker::start).run(context, words) != 0 && command.contains(" add ")) {
                System.exit(1);
            }
        }
        System.exit(0);
    }
}
