package io.rotamq.server.group;

import io.rotamq.config.peers.Authorities;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.Listener;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.formats.address.Peer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The command that starts a worker of a group at this broker.
 *
 * @param security the settings in force, which a runtime user or a reload changes
 */
public record WorkerCommand(Configuration configuration, Supplier<SecuritySettings> security) {

    String of(GroupName group) {
        return "rotamq work " + group.argument() + options() + " -- COMMAND";
    }

    /** Where to connect and how to log in, each after a space; empty if the defaults do. */
    public String options() {
        return brokers()
                + (security.get().acceptsAnonymous()
                        ? ""
                        : " --username USER --password-file FILE");
    }

    /** Only a certificate that the node has issued to itself is known to name a peer's host. */
    private String brokers() {
        Listener tls = configuration.listeners().tls();
        Authorities.Authority ca = configuration.authorities().clients();
        String addresses =
                configuration.cluster().peers().listed().stream()
                        .map(Peer::host)
                        .distinct()
                        .map(host ->
                                (host.contains(":") ? "[" + host + "]" : host) + ":" + tls.port())
                        .collect(Collectors.joining(","));
        if (addresses.isEmpty()
                || !tls.enabled()
                || tls.port() == 0
                || ca == null
                || !ca.issued().equals(configuration.tls().certificate())) {
            return "";
        }
        return " --broker " + word(addresses) + " --ca-file " + word(ca.certificate().toString());
    }

    static String word(String text) {
        return text.matches("[\\w.,:/-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }
}
