package io.rotamq.runner.postgres;

import io.rotamq.formats.tls.DistinguishedNames;
import java.net.InetAddress;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLPeerUnverifiedException;

/** libpq's check of a server's name, which is older than RFC 6125 and falls back to the subject. */
final class HostNames {
    private static final int DNS_NAME = 2;
    private static final int IP_ADDRESS = 7;

    private HostNames() {}

    static void verify(String host, X509Certificate certificate)
            throws SSLPeerUnverifiedException, CertificateParsingException {
        InetAddress address = Server.literal(host);
        List<String> names = alternatives(certificate, DNS_NAME);
        List<String> addresses = alternatives(certificate, IP_ADDRESS);
        String common = DistinguishedNames.commonName(certificate.getSubjectX500Principal());
        if (common != null && (address == null ? names : addresses).isEmpty()) {
            names.add(common);
        }
        if (names.stream().anyMatch(name -> matches(name, host))
                || address != null
                        && addresses.stream().map(Server::literal).anyMatch(address::equals)) {
            return;
        }
        names.addAll(addresses);
        throw new SSLPeerUnverifiedException(
                "the server's certificate is for "
                        + String.join(", ", names)
                        + ", not for "
                        + host);
    }

    private static List<String> alternatives(X509Certificate certificate, int type)
            throws CertificateParsingException {
        Collection<List<?>> all = certificate.getSubjectAlternativeNames();
        List<String> names = new ArrayList<>();
        for (List<?> each : Objects.requireNonNullElse(all, List.<List<?>>of())) {
            if (each.getFirst().equals(type)) {
                names.add(each.get(1).toString());
            }
        }
        return names;
    }

    /** A leading asterisk stands for one label. */
    private static boolean matches(String name, String host) {
        int dot = host.indexOf('.');
        return name.equalsIgnoreCase(host)
                || dot > 0 && name.length() > 2 && name.equalsIgnoreCase("*" + host.substring(dot));
    }
}
