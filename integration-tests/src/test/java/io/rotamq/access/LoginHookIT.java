package io.rotamq.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.rotamq.access.HookService.Request;
import io.rotamq.access.HookService.Response;
import io.rotamq.server.security.UsersFile;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.PublishPacket;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.Received;
import io.rotamq.testkit.SubscribePacket;
import io.rotamq.testkit.WillMessage;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Login through a service that speaks EMQX 5's format, and the rules that it returns. */
@Timeout(120)
class LoginHookIT {
    private static final String AWKWARD = "a\"b&c=d é/${username}\r\nX: y";

    @TempDir static Path directory;
    @AutoClose private static ConfiguredBroker broker;
    @AutoClose private final HookService service = new HookService();

    LoginHookIT() throws Exception {}

    @BeforeAll
    static void start() throws Exception {
        broker = new ConfiguredBroker(directory, "log.level: info");
    }

    @BeforeEach
    void useTheService() throws Exception {
        configure("");
    }

    private void configure(String more) throws Exception {
        broker.reload("security.http.login.url: " + service.url() + "/login/${username}\n" + more);
    }

    private static ConnectPacket ann(String clientId) {
        return ConnectPacket.v5(clientId).credentials("ann", "hunter2");
    }

    private void allow(String fields) {
        service.answer(200, "{'result': 'allow', " + fields + "}");
    }

    private static int subscribe(RawClient client, String filter, int qos) {
        return client.trySubscribe(SubscribePacket.id(1).filter(filter, qos)).code();
    }

    private static boolean mayPublish(RawClient client, PublishPacket packet) {
        return client.publish(packet.qos(1, 1)).code() < 0x80;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    204 | ``                                            | 0x00
                    200 | {'result': 'allow'}                           | 0x00
                    200 | result=allow&is_superuser=true                | 0x00
                    200 | result=%61llow&note=é設#&flag                 | 0x00
                    200 | {'result': 'deny'}                            | 0x87
                    200 | {'result': 'ignore'}                          | 0x87
                    200 | {'result': true}                              | 0x87
                    200 | {}                                            | 0x87
                    403 | {'result': 'allow'}                           | 0x87
                    500 | {'result': 'allow'}                           | 0x88
                    302 | {'result': 'allow'}                           | 0x88
                    200 | ``                                            | 0x88
                    200 | <html>allow</html>                            | 0x88
                    200 | {'result': 'allow'                            | 0x88
                    200 | {'result': 'deny', 'result': 'allow'}         | 0x88
                    200 | {'result': 'allow', 'expire_at': 1}           | 0x86
                    200 | {'result': 'allow', 'expire_at': 4102444800000} | 0x86
                    200 | {'result': 'allow', 'acl': 'all'}             | 0x86
                    200 | {'result': 'allow', 'acl': [{'topic': 'a'}]}  | 0x86
                    """)
    void letsInOnlyWhomTheServiceClearlyAllows(int status, String body, int code) {
        service.answer(status, body);

        assertThat(broker.login(ann("c"))).isEqualTo(code);
        assertThat(service.requests).hasSize(1);
    }

    @Test
    void aServiceThatIsOversizedSlowOrDownRefusesLoginsAndConnectedClientsGoOn() throws Exception {
        RawClient connected = broker.client(ann("connected"));
        connected.subscribe("still", 1);
        try (CapturedLog log = new CapturedLog()) {
            allow("'padding': '" + "x".repeat(70_000) + "'");
            assertThat(broker.login(ann("oversized"))).isEqualTo(0x88);
            configure("security.http.timeout: 200ms");
            service.answer(_ -> HookService.HANG);
            assertThat(broker.login(ann("slow"))).isEqualTo(0x88);
            service.close();
            Received refusal = broker.open().tryConnect(ann("down"));
            assertThat(refusal.code()).isEqualTo(0x88);
            assertThat(refusal.properties().text(Property.REASON_STRING))
                    .isEqualTo("not available now (the broker's log has the cause): connect again");

            log.awaitLine("connect_refused", "down", "the login service is unavailable");
            assertThat(log.lines()).noneMatch(line -> line.contains("hunter2"));
        }
        connected.publish("still", "here", 1);
        assertThat(connected.receive().text()).isEqualTo("here");
        assertThat(broker.json("clients show connected").path("login").asString())
                .isEqualTo("http");
    }

    @Test
    void boundsTheCallsInProgressWithoutBlockingOtherClients() throws Exception {
        configure("security.http: {max-concurrent: 2, timeout: 1m}");
        RawClient connected = broker.client(ann("bystander"));
        CompletableFuture<Response> answer = new CompletableFuture<>();
        service.answer(_ -> answer.join());
        List<RawClient> waiting =
                IntStream.range(0, 8).mapToObj(i -> broker.open().send(ann("w" + i))).toList();

        await().until(() -> service.requests.size() == 3);
        connected.ping();
        assertThat(service.requests).hasSize(3);
        answer.complete(Response.result("allow"));
        assertThat(waiting).allMatch(client -> client.read().code() == 0);
    }

    @Test
    void encodesAClientsTextInUrlHeadersAndBody() throws Exception {
        configure(
                "security.http.login: {headers: ['X-Password: ${password}', 'connection:"
                        + " keep-alive'], body: '{\"n\": {\"p\": \"<${password}>\"}}'}");
        broker.client(ConnectPacket.v5("in-url").credentials("a/b?c#d", AWKWARD));

        Request request = service.requests.getFirst();
        assertThat(request.uri()).hasToString("/login/a%2Fb%3Fc%23d");
        assertThat(request.json().at("/n/p").asString()).isEqualTo("<" + AWKWARD + ">");
        assertThat(request.headers().containsKey("X")).isFalse();
        assertThat(URLDecoder.decode(request.headers().getFirst("X-Password"), UTF_8))
                .isEqualTo(AWKWARD);
        assertThat(broker.login(ConnectPacket.v5("c").credentials("../health", "x")))
                .isEqualTo(0x87);
        assertThat(service.requests).hasSize(1);
    }

    @Test
    void sendsEveryPlaceholderByDefaultAndAQueryWithGet() throws Exception {
        broker.client(ann("c1"));
        configure("security.http.login: {method: get, body: '{\"p\": \"${password}\"}'}");
        broker.client(ConnectPacket.v5("c2").credentials("ann", "a&b=c d"));

        assertThat(
                        List.of("clientid", "username", "password", "peerhost").stream()
                                .map(service.requests.getFirst()::field))
                .containsExactly("c1", "ann", "hunter2", "127.0.0.1");
        assertThat(service.requests.getLast().uri()).hasToString("/login/ann?p=a%26b%3Dc%20d");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    {url: 'http://${username}/'}                    | cannot have placeholders
                    {url: 'file:///etc/users'}                      | not an HTTP or HTTPS URL
                    {url: 'http://127.0.0.1:1/${topic}'}            | ${topic} is not a placeholder
                    {url: 'http://127.0.0.1:1/', body: '${zone}'}   | not a JSON object
                    {url: 'http://127.0.0.1:1/', headers: [secret]} | Name: value
                    """)
    void refusesATemplateThatCannotWork(String login, String cause) {
        assertThatThrownBy(() -> broker.reload("security.http.login: " + login))
                .hasMessageContaining(cause);
    }

    @Test
    void aUserOfTheFileNeedsItsOwnPasswordAndNoService() throws Exception {
        UsersFile.set(directory.resolve("users"), "admin", "pw".getBytes(UTF_8), 1);
        configure("security.users-file: users");

        assertThat(broker.login(ConnectPacket.v5("a").credentials("admin", "pw"))).isZero();
        assertThat(broker.login(ConnectPacket.v5("b").credentials("admin", "other")))
                .isEqualTo(0x86);
        assertThat(service.requests).isEmpty();
        assertThat(broker.login(ann("c"))).isZero();
    }

    @Test
    void disconnectsAClientWhenItsLoginExpires() {
        service.answer(_ ->
                new Response(
                        200,
                        "{'result': 'allow', 'expire_at': "
                                + (Instant.now().getEpochSecond() + 2)
                                + "}"));

        broker.client(ann("brief")).expectDisconnect(0xA0);
    }

    @Test
    void theRulesOfALoginComeBeforeTheAcl() throws Exception {
        configure("security.acl: [{topic: 'public/#'}]");
        allow(
                """
                'client_attrs': {'site': 'north'}, 'acl': [
                {'permission': 'deny', 'action': 'publish', 'topic': '#', 'retain': true},
                {'permission': 'deny', 'action': 'all', 'topic': 'public/no'},
                {'permission': 'allow', 'action': 'all', 'topic': '${client_attrs.site}/${clientid}/#'},
                {'permission': 'allow', 'action': 'subscribe', 'topic': 'eq x/#', 'qos': [1]}]
                """);
        RawClient client = broker.client(ann("d1"));

        assertThat(mayPublish(client, PublishPacket.of("north/d1/t", ""))).isTrue();
        assertThat(mayPublish(client, PublishPacket.of("north/d1/t", "").retain())).isFalse();
        assertThat(mayPublish(client, PublishPacket.of("public/yes", ""))).isTrue();
        assertThat(mayPublish(client, PublishPacket.of("public/no", ""))).isFalse();
        assertThat(mayPublish(client, PublishPacket.of("north/d2/t", ""))).isFalse();
        assertThat(subscribe(client, "$share/g/north/d1/+", 0)).isZero();
        assertThat(subscribe(client, "public/#", 0)).isEqualTo(0x87);
        assertThat(subscribe(client, "x/#", 1)).isEqualTo(1);
        assertThat(subscribe(client, "x/#", 0)).isEqualTo(0x87);
        assertThat(subscribe(client, "x/1", 1)).isEqualTo(0x87);
        assertThat(subscribe(broker.client(ann("+")), "north/+/t", 0)).isEqualTo(0x87);
        allow("'is_superuser': true");
        assertThat(subscribe(broker.client(ann("root")), "#", 0)).isZero();
    }

    @Test
    void theRulesOfALoginOutlastARestartAndTheNextLoginReplacesThem() throws Exception {
        configure("security.acl: [{topic: 'public/#'}]");
        allow("'acl': {'sub': ['inbox/#'], 'pub': ['wills/ann']}");
        RawClient device =
                broker.client(
                        ann("kept")
                                .lasting(600)
                                .will(WillMessage.of("wills/ann", "gone").retain()));
        device.subscribe("inbox/#", 1);
        assertThat(subscribe(device, "public/#", 0)).isEqualTo(0x87);

        broker.restart();
        allow("'is_superuser': true");
        RawClient root = broker.client(ann("root"));
        root.subscribe("wills/#", 0);
        assertThat(root.receive().text()).isEqualTo("gone");
        root.publish("inbox/1", "queued", 1);
        assertThat(broker.json("clients show kept").path("queued").asInt()).isEqualTo(1);

        allow("'acl': []");
        broker.client(ann("kept").lasting(600).resume()).ping();
        assertThat(broker.json("clients show kept").path("subscriptions")).isEmpty();
    }

    @Test
    void aLiteralDenialIsNotEvadedByAWiderFilter() {
        allow(
                """
                'acl': [{'permission': 'deny', 'action': 'all', 'topic': 'eq secret/x'},
                {'permission': 'deny', 'action': 'all', 'topic': 'eq open/#'},
                {'permission': 'allow', 'action': 'all', 'topic': '#'}]
                """);
        RawClient client = broker.client(ann("wide"));

        assertThat(
                        Stream.of("secret/x", "secret/+", "#", "open/#", "secret/y", "open/+")
                                .map(filter -> subscribe(client, filter, 0)))
                .containsExactly(0x87, 0x87, 0x87, 0x87, 0, 0);
    }

    @Test
    void postsAFormIfTheContentTypeAsksForOne() throws Exception {
        configure(
                "security.http.login: {headers: ['Content-Type:"
                    + " application/x-www-form-urlencoded'], body: '{\"u\": \"${username}\", \"p\":"
                    + " \"${password}\"}'}");
        broker.client(ConnectPacket.v5("in-form").credentials("a+b", AWKWARD));

        Request request = service.requests.getFirst();
        assertThat(request.headers().get("Content-Type"))
                .containsExactly("application/x-www-form-urlencoded");
        assertThat(Stream.of(request.body().split("&")).map(each -> URLDecoder.decode(each, UTF_8)))
                .containsExactly("u=a+b", "p=" + AWKWARD);
    }

    @Test
    void sendsAPasswordOverHttpsOnlyToAServiceWithATrustedCertificateForItsHost(@TempDir Path keys)
            throws Exception {
        String failures = "rotamq_logins_unavailable_total";
        double before = broker.metric(failures);
        try (HookService secure = HookService.https(new TestCa(keys).serverContext())) {
            String login = "security.http.login.url: " + secure.url();
            String trusted = "\nsecurity.http.ca: " + keys.resolve("ca.pem");
            broker.reload(login);
            assertThat(broker.login(ann("untrusted"))).isEqualTo(0x88);
            broker.reload(login.replace("127.0.0.1", "localhost") + trusted);
            assertThat(broker.login(ann("misnamed"))).isEqualTo(0x88);
            assertThat(secure.requests).isEmpty();

            broker.reload(login + trusted);

            assertThat(broker.login(ann("trusted"))).isZero();
            assertThat(secure.requests.getFirst().field("password")).isEqualTo("hunter2");
        }
        assertThat(broker.metric(failures)).isEqualTo(before + 2);
    }
}
