package io.rotamq.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.api.Route;
import io.rotamq.server.cli.Cli;
import io.rotamq.testkit.ApiBroker;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes of users, rules and certificates: their documented answers, and their refusals. */
class AccessApiIT {
    @TempDir static Path directory;
    @AutoClose private static ApiBroker api;

    @BeforeAll
    static void start() {
        Cli.output("cert", "init", "-o", directory.toString());
        api =
                new ApiBroker(
                        "node.data=" + directory.resolve("data"),
                        "security.allow-anonymous=false",
                        "tls.ca.certificate=" + directory.resolve("client-ca.pem"),
                        "tls.ca.private-key=" + directory.resolve("client-ca.key"));
    }

    @Test
    void answersAsDocumented() {
        api.call("POST", "/users", "{'names':['a','b','c'],'generate':true}");
        api.call("PATCH", "/users", "{'name':'a','generate':true}");
        assertThat(api.all("/users?limit=2", "name")).containsExactly("a", "b", "c");
        api.call("DELETE", "/users?name=a", "");
        assertThat(
                        api.call("POST", "/users/remove", "{'names':['a','b']}")
                                .at("/skipped/0/name")
                                .asString())
                .isEqualTo("a");
        String id = api.call("POST", "/acl", "{'topic':'a'}").path("id").asString();
        api.call("POST", "/acl", "{'topic':'b','anonymous':true,'before':1}");
        assertThat(api.get("/acl").findValuesAsString("topic")).containsExactly("b", "a");
        api.get("/acl/test?action=publish&topic=a");
        api.get("/acl/test?action=subscribe&topic=z&user=c&client=d");
        api.call("DELETE", "/acl?rule=" + id, "");
        String serial = api.call("POST", "/certificates", "{'name':'a'}").path("serial").asString();
        api.call("POST", "/certificates", "{'name':'a'}");
        api.call("DELETE", "/certificates?serial=" + serial, "");
        assertThat(api.all("/certificates?limit=1", "state"))
                .containsExactlyInAnyOrder("revoked", "valid");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    POST   | /users        | {'name':'x'}                             | 400 | either a password
                    POST   | /users        | {'name':'x','password':''}               | 400 | 1 to 65535 bytes
                    POST   | /users        | {'name':'x','password':hunter2}          | 400 | not valid JSON at line 1
                    POST   | /users        | {'name':'x','passwd':'hunter2'}          | 400 | passwd: unknown
                    POST   | /users        | {'names':['x','y'],'password':'hunter2'} | 400 | do not share
                    POST   | /users        | {'names':[],'generate':true}             | 400 | 1 to 1000
                    POST   | /users        | {'name':' x','generate':true}            | 400 | space
                    POST   | /users        | {'name':'x\\ny','generate':true}         | 400 | control
                    POST   | /users        | {'name':7,'generate':true}               | 400 | not text
                    PATCH  | /users        | {'name':'x','generate':true}             | 404 | does not exist
                    DELETE | /users?name=x | ``                                       | 404 | does not exist
                    POST   | /acl          | {'user':'x'}                             | 400 | has no topic
                    POST   | /acl          | {'topic':'a/#/b'}                        | 400 | not a topic filter
                    POST   | /acl          | {'topic':'a','action':'read'}            | 400 | publish, subscribe
                    POST   | /acl          | {'topic':'%u','anonymous':true}          | 400 | anonymous clients
                    POST   | /acl          | {'topic':'z','before':99}                | 404 | no rule
                    DELETE | /acl?rule=0   | ``                                       | 404 | no rule
                    GET    | /acl/test?action=publish&topic=%23 | ``                  | 400 | topic name
                    POST   | /certificates | {'name':'x','validity':'soon'}           | 400 | validity
                    DELETE | /certificates | ``                                       | 400 | a name, a serial
                    """)
    void refusesWithTheCauseAndRepeatsNoPassword(
            String method, String path, String body, int status, String cause) {
        HttpResponse<String> response = api.send(method, Route.API + path, body);

        assertThat(response.body()).contains(cause).doesNotContain("hunter2");
        assertThat(response.statusCode()).isEqualTo(status);
    }
}
