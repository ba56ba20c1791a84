package io.rotamq.formats.tls;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1BitString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.ASN1UniversalString;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.jspecify.annotations.Nullable;

/** The names of certificates as {@code openssl x509 -nameopt RFC2253} prints them. */
public final class DistinguishedNames {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();
    private static final String COMMON_NAME = "2.5.4.3";

    /** OpenSSL's short names. It prints any other attribute as a number and hexadecimal digits. */
    private static final Map<String, String> KEYWORDS =
            """
            2.5.4.3=CN 2.5.4.4=SN 2.5.4.5=serialNumber 2.5.4.6=C 2.5.4.7=L 2.5.4.8=ST
            2.5.4.9=street 2.5.4.10=O 2.5.4.11=OU 2.5.4.12=title 2.5.4.13=description
            2.5.4.15=businessCategory 2.5.4.16=postalAddress 2.5.4.17=postalCode
            2.5.4.18=postOfficeBox 2.5.4.19=physicalDeliveryOfficeName 2.5.4.20=telephoneNumber
            2.5.4.23=facsimileTelephoneNumber 2.5.4.26=registeredAddress 2.5.4.41=name 2.5.4.42=GN
            2.5.4.43=initials 2.5.4.44=generationQualifier 2.5.4.45=x500UniqueIdentifier
            2.5.4.46=dnQualifier 2.5.4.51=houseIdentifier 2.5.4.54=dmdName 2.5.4.65=pseudonym
            2.5.4.72=role 2.5.4.97=organizationIdentifier 2.5.4.98=c3 2.5.4.99=n3 2.5.4.100=dnsName
            1.2.840.113549.1.9.1=emailAddress 1.2.840.113549.1.9.2=unstructuredName
            1.2.840.113549.1.9.8=unstructuredAddress 0.9.2342.19200300.100.1.1=UID
            0.9.2342.19200300.100.1.3=mail 0.9.2342.19200300.100.1.9=host
            0.9.2342.19200300.100.1.25=DC 0.9.2342.19200300.100.1.44=uid
            1.3.6.1.4.1.311.60.2.1.1=jurisdictionL 1.3.6.1.4.1.311.60.2.1.2=jurisdictionST
            1.3.6.1.4.1.311.60.2.1.3=jurisdictionC
            """
                    .lines()
                    .flatMap(line -> Arrays.stream(line.split(" ")))
                    .map(pair -> pair.split("="))
                    .collect(Collectors.toUnmodifiableMap(pair -> pair[0], pair -> pair[1]));

    private DistinguishedNames() {}

    public static String rfc2253(X500Principal name) {
        return parts(name).reversed().stream()
                .map(part ->
                        List.of(part.getTypesAndValues()).reversed().stream()
                                .map(DistinguishedNames::print)
                                .collect(Collectors.joining("+")))
                .collect(Collectors.joining(","));
    }

    /** Of several, the first in the certificate, as in OpenSSL. */
    public static @Nullable String commonName(X500Principal name) {
        return parts(name).stream()
                .flatMap(part -> Arrays.stream(part.getTypesAndValues()))
                .filter(attribute -> attribute.getType().getId().equals(COMMON_NAME))
                .findFirst()
                .map(attribute -> text(attribute.getValue()))
                .orElse(null);
    }

    private static List<RDN> parts(X500Principal name) {
        return List.of(X500Name.getInstance(name.getEncoded()).getRDNs());
    }

    private static String print(AttributeTypeAndValue attribute) {
        String oid = attribute.getType().getId();
        String text = KEYWORDS.containsKey(oid) ? text(attribute.getValue()) : null;
        try {
            return KEYWORDS.getOrDefault(oid, oid)
                    + "="
                    + (text == null
                            ? "#"
                                    + HEX.formatHex(
                                            attribute.getValue().toASN1Primitive().getEncoded())
                            : escape(text.getBytes(StandardCharsets.UTF_8)));
        } catch (IOException impossible) { // it encodes into memory
            throw new UncheckedIOException(impossible);
        }
    }

    /** Null for a value that is no text, or is malformed. */
    private static @Nullable String text(ASN1Encodable value) {
        try {
            return switch (value) {
                case ASN1BitString _ -> null;
                case ASN1UniversalString wide ->
                        new String(wide.getOctets(), StandardCharsets.UTF_32BE);
                case ASN1String string -> string.getString();
                default -> null;
            };
        } catch (IllegalArgumentException notUtf8) {
            return null;
        }
    }

    private static String escape(byte[] text) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < text.length; i++) {
            byte b = text[i];
            boolean atAnEnd =
                    (i == 0 && b == '#') || (b == ' ' && (i == 0 || i == text.length - 1));
            if (b < ' ' || b == 0x7F) { // control characters, and all beyond ASCII
                out.append('\\').append(HEX.toHexDigits(b));
            } else {
                out.append(atAnEnd || ",+\"\\<>;".indexOf(b) >= 0 ? "\\" : "").append((char) b);
            }
        }
        return out.toString();
    }
}
