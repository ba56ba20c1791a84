package io.rotamq.server.security.api;

import static io.rotamq.server.security.record.AccessRecord.CERTIFICATE;

import io.rotamq.api.ApiException;
import io.rotamq.api.ApiJson;
import io.rotamq.api.ApiModule;
import io.rotamq.api.ApiRequest;
import io.rotamq.api.Route;
import io.rotamq.api.paging.PageCollector;
import io.rotamq.api.paging.PageRequest;
import io.rotamq.config.parser.NumericTypes;
import io.rotamq.config.parser.ValueType;
import io.rotamq.config.peers.Authorities.Authority;
import io.rotamq.config.settings.Configuration;
import io.rotamq.config.settings.IdentitySettings;
import io.rotamq.config.settings.IdentitySettings.CertificateIdentity;
import io.rotamq.config.settings.TlsSettings.ClientCertificate;
import io.rotamq.formats.text.FileErrors;
import io.rotamq.formats.text.Tokens;
import io.rotamq.formats.tls.CertificateAuthority;
import io.rotamq.formats.tls.CertificateAuthority.Issued;
import io.rotamq.formats.tls.CertificateAuthority.Usage;
import io.rotamq.server.node.clock.SteadyClock;
import io.rotamq.server.security.ReloadableSecurity;
import io.rotamq.server.security.api.AccessChanges.Change;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.IssuedCertificate;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Issues, lists and revokes device certificates. A private key is in one answer and nowhere else.
 */
public final class CertificateRoutes implements ApiModule {
    private static final String PATH = "/api/v1/certificates";

    /** The upper bound of a common name (RFC 5280). */
    private static final int MAX_NAME_LENGTH = 64;

    private static final String DEFAULT_VALIDITY = "1825d";
    private static final ValueType<Duration> VALIDITY =
            NumericTypes.duration(Duration.ofSeconds(1), Duration.ofDays(30 * 365));

    private final AccessChanges changes;
    private final ReloadableSecurity security;
    private final @Nullable Authority authority;
    private final boolean asksForCertificates;

    public CertificateRoutes(
            AccessChanges changes, ReloadableSecurity security, Configuration configuration) {
        this.changes = changes;
        this.security = security;
        this.authority = configuration.authorities().clients();
        this.asksForCertificates =
                configuration.tls().clientCertificate() != ClientCertificate.NONE;
    }

    @Override
    public List<Route> routes() {
        return List.of(
                Route.get(PATH, this::list),
                Route.post(PATH, this::issue),
                Route.delete(PATH, this::revoke));
    }

    @Override
    public String openApi() {
        return "/openapi/certificates.yaml";
    }

    private Stream<IssuedCertificate> all() {
        return changes.records().entries(CERTIFICATE).map(IssuedCertificate::of);
    }

    private ObjectNode list(ApiRequest request) throws ApiException {
        PageRequest asked = PageRequest.of(request);
        PageCollector<IssuedCertificate> page = new PageCollector<>(asked);
        all().filter(each -> asked.matches(each.name()))
                .forEach(each ->
                        page.add(each.name() + '\0' + each.issuedAt() + each.serial(), each));
        return ApiJson.MAPPER
                .createObjectNode()
                .putPOJO("items", page.items().stream().map(CertificateRoutes::view).toList())
                .put("total", page.total())
                .put("next-cursor", page.nextCursor())
                .put("can-issue", authority != null)
                .putPOJO("unreachable", List.of())
                .putPOJO("warnings", List.of());
    }

    private static ObjectNode view(IssuedCertificate certificate) {
        String state = certificate.revoked() ? "revoked" : "expired";
        ObjectNode view =
                ApiJson.MAPPER
                        .createObjectNode()
                        .put("name", certificate.name())
                        .put("serial", certificate.serial())
                        .put(
                                "state",
                                certificate.isValid(SteadyClock.SYSTEM.wallMillis())
                                        ? "valid"
                                        : state)
                        .put("issued-at", Instant.ofEpochMilli(certificate.issuedAt()).toString())
                        .put("expires-at", certificate.expiresAt().toString());
        return AccessChanges.withOrigin(view, certificate.record());
    }

    private ObjectNode issue(ApiRequest request) throws ApiException, IOException {
        Map<String, String> fields = request.fields("name", "validity");
        String name = UserRequest.checked(fields.getOrDefault("name", ""));
        if (name.length() > MAX_NAME_LENGTH) {
            throw ApiRequest.invalid("name", name, "up to " + MAX_NAME_LENGTH + " characters");
        }
        Duration validity = validity(fields.getOrDefault("validity", ""));
        CertificateAuthority ca = readAuthority();
        long now = SteadyClock.SYSTEM.wallMillis();
        Issued issued;
        try {
            issued = ca.issue(name, Usage.CLIENT, List.of(), Instant.ofEpochMilli(now), validity);
        } catch (IOException e) {
            throw ApiException.conflict(FileErrors.describe(e));
        }
        String serial = IssuedCertificate.serial(issued.certificate().getSerialNumber());
        request.auditAs("issue " + serial + " to " + name);
        return changes.make(
                request,
                change -> {
                    change.requireRoomFor(1);
                    AccessRecord record =
                            change.put(
                                    CERTIFICATE,
                                    serial,
                                    issued.certificate().getNotAfter().toInstant().toEpochMilli(),
                                    IssuedCertificate.value(false, now, name));
                    change.answer
                            .setAll(view(IssuedCertificate.of(record)))
                            .put("certificate", ca.chainPem(issued, Instant.ofEpochMilli(now)))
                            .put("private-key", issued.keyPem())
                            .put("ca", ca.bundlePem());
                    warnIfUseless(change);
                });
    }

    private CertificateAuthority readAuthority() throws ApiException {
        if (authority == null) {
            throw ApiException.conflict(
                    "this broker has no CA for devices (tls.ca.certificate): rotamq cert init makes"
                            + " one");
        }
        try {
            return authority.readNewest();
        } catch (IOException e) {
            throw ApiException.conflict(FileErrors.describe(e));
        }
    }

    private static Duration validity(String text) throws ApiException {
        try {
            return VALIDITY.parse(text.isBlank() ? DEFAULT_VALIDITY : text, Path.of(""));
        } catch (ValueType.InvalidValue e) {
            throw ApiRequest.invalid("validity", text, VALIDITY.allowed());
        }
    }

    private void warnIfUseless(Change change) {
        IdentitySettings identity = security.settings().identity();
        if (!asksForCertificates) {
            change.warn("no listener asks for it: set tls.client-certificate: optional");
        }
        if (identity.certificate() != CertificateIdentity.CN) {
            change.warn("its name is not the user name: set security.certificate-identity: cn");
        }
        if (identity.crlFile() != null) {
            change.warn("it is refused unless security.crl-file has a list of this CA");
        }
    }

    private ObjectNode revoke(ApiRequest request) throws ApiException {
        String name = request.query("name").orElse("");
        String serial =
                Tokens.strip(request.query("serial").orElse(""))
                        .replace(":", "")
                        .toLowerCase(Locale.ROOT);
        if (name.isEmpty() && serial.isEmpty()) {
            throw ApiException.badRequest("give a name, a serial or both");
        }
        return changes.make(
                request,
                change -> {
                    List<IssuedCertificate> matching =
                            all().filter(each -> name.isEmpty() || each.name().equals(name))
                                    .filter(each ->
                                            serial.isEmpty() || each.serial().equals(serial))
                                    .toList();
                    if (matching.isEmpty()) {
                        throw ApiException.notFound(
                                "no such certificate was issued here; for those of another CA, use"
                                        + " security.crl-file or ban the user");
                    }
                    ArrayNode items = change.answer.putArray("items");
                    matching.forEach(each -> items.add(view(revoke(change, each))));
                    String user = matching.getFirst().name();
                    if (changes.records().find(AccessRecord.USER, user) != null
                            || security.usersOfFile().contains(user)) {
                        change.warn(user + " is also a user, and can still log in by password");
                    }
                });
    }

    private static IssuedCertificate revoke(Change change, IssuedCertificate certificate) {
        return certificate.revoked()
                ? certificate
                : IssuedCertificate.of(
                        change.put(
                                CERTIFICATE,
                                certificate.serial(),
                                certificate.record().endsAt(),
                                IssuedCertificate.value(
                                        true, certificate.issuedAt(), certificate.name())));
    }
}
