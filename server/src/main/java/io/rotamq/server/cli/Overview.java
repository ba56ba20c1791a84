package io.rotamq.server.cli;

import java.util.List;
import java.util.stream.Stream;

/**
 * The commands as {@code rotamq --help} lists them, by task. It is text, so that the help does not
 * have to build them.
 */
final class Overview {
    static final String TEXT =
            """

            Commands to run a pool of workers:
              start       Start the broker.
              groups      Create a group, see its jobs, and retry or redrive them.
              work        Give each job to a command, an endpoint, a database or Kafka.
              publish     Publish one message.
              subscribe   Print the messages that match a filter.

            Commands to see what is going on:
              status      Show what needs attention, and the health of all nodes.
              explain     Say where a message would go, and why.
              trace       Record what happens to the messages of a client or group.
              doctor      Check a broker, a cluster, or a machine before its first start.
              clients     List, disconnect, delete and ban clients.

            Commands for stored messages:
              streams     Manage, read and search the streams behind durable groups.
              retained    List, show and delete retained messages.
              delayed     List and cancel delayed messages.
              backup      Copy what a running broker or cluster stores.
              restore     Make a data directory from a backup.
              store       Inspect a data directory.

            Commands for access:
              users       Add, list and remove users.
              acl         Say who may publish and subscribe where.
              cert        Issue, list and revoke the certificates of devices.
              token       Create, list and revoke admin tokens.
              passwd      Edit a users file, for a broker that is configured by files.

            Commands to set up:
              context     Save how to reach a broker, for the other commands.
              config      Check or show the configuration.
              apply       Make groups, streams and access rules match a file.
              export      Print that file for a running broker.
              cluster     Create a cluster, show it, remove a node, or recover it.
              bridges     Show, pause and resume the bridges to other brokers.
              import      Translate another broker's configuration.
              completion  Print a completion script for bash and zsh.

            Commands for developers:
              bench       Load any MQTT broker, and verify what it delivers.
              qualify     Test how any MQTT 5 broker handles shared subscriptions.
              gate        List and resume the devices that a Java worker has stopped.
              openapi     List the routes of the admin API.
              version     Show the version.
              help        Show the help of a command.

            A first group, with the broker running:
              rotamq groups create billing 'orders/#' --key topic-level:2
              rotamq work --group billing -- ./handle-job.sh
            """;

    private Overview() {}

    /** The names of the commands, in this order. */
    static List<String> names() {
        return Stream.of(TEXT.substring(0, TEXT.lastIndexOf("\n\n")).split("\n"))
                .filter(line -> line.startsWith("  "))
                .map(line -> line.strip().split(" ", 2)[0])
                .toList();
    }
}
