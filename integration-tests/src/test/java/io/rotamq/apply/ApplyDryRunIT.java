package io.rotamq.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.server.cli.Cli;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What only the broker can refuse is found before anything is changed. */
class ApplyDryRunIT extends ApplyingBroker {

    /** The file begins with a valid change, which must not be made. */
    private void refuses(String group, String streams, String problem) throws IOException {
        String before = output("export");
        String command =
                apply("groups:\n  - {name: first, filter: first}\n  - " + group + "\n" + streams);
        for (String flags : new String[] {" --dry-run", ""}) {
            Cli refused = rotamq(command + flags);
            assertThat(refused.err()).contains("groups.yaml:", problem);
            assertThat(refused.status()).isEqualTo(2);
            assertThat(output("export")).isEqualTo(before);
        }
    }

    @Test
    void findsWhatTheClientsOfTheBrokerStandInTheWayOf() throws IOException {
        output("groups create pool v1/#");
        api.worker("early", "$share/pool/v2/#");
        api.client("plain").subscribe("$share/mail/mail/#", 0);

        refuses(
                "{name: pool, filter: v2/#}",
                "",
                ":3: groups[2].filter: $share/pool/v2/# is a plain group");
        refuses("{name: mail, filter: mail/#}", "", "plain has subscribed with QoS 0");
    }

    @Test
    void findsAStartThatTheStreamDoesNotHave() throws IOException {
        output("groups create pool jobs/#");
        publish("jobs", 3);

        refuses("{name: late, filter: jobs/#, start: 4}", "", "partition 0 allows 0 to 3");
        refuses("{name: late, filter: other/#, start: 1}", "", "partition 0 allows 0 to 0");
        refuses("{name: late, filter: jobs/#, start: 2999-01-01}", "", "is in the future");
        output(apply("groups: [{name: late, filter: jobs/#, start: 3}]"));
    }

    @Test
    void findsWhatWouldDisturbAChange() throws IOException {
        output("groups create pool jobs/#");
        publish("jobs", 1);
        output("groups set pool --partitions 2");

        refuses("{name: second, filter: jobs/#, stream: pool-2}", "", "collects the later jobs");
    }

    @Test
    void findsWhatTheNewDefinitionOfAGroupDoesNotAllow() throws IOException {
        output("groups create pool jobs/#");
        output("groups create ordered orders/# --key client-id --sequence json:n");

        refuses(
                "{name: ordered, filter: orders/+, key: client-id, sequence.number: 'json:n'}",
                "",
                "has the option sequence");
        refuses("{name: pool, filter: $SYS/#}", "", "reserved for the broker");
        refuses("{name: 'a*', filter: a, max-members: 1}", "", "* matches other groups");
        refuses(
                "{name: pool, filter: jobs/#}",
                "streams: [{name: s, topics: [s], partitions: 2, slots: 2}]",
                "a standalone broker has no slots");
    }

    @Test
    void eachRequestSeesThoseBeforeItAndNoneTakesEffect() {
        output("groups create old old/#");
        publish("old", 1);
        String before = output("export");
        String create =
                "{'method': 'POST', 'path': '/api/v1/streams', 'body': {'name': 's', 'topics':"
                        + " ['s']}}";
        String old = "'path': '/api/v1/group', 'query': {'share': 'old', 'filter': 'old/#'}";

        JsonNode answer =
                api.call(
                        "POST",
                        "/dry-run",
                        "{'requests': [%s, {'method': 'PATCH', %s, 'body': {'max-members': 2, 'partitions': 2}}, {'method': 'DELETE', %s}, %s]}"
                                .formatted(create, old, old, create));

        assertThat(answer.path("accepted")).hasSize(3);
        assertThat(answer.at("/refused/status").asInt()).isEqualTo(409);
        assertThat(output("export")).isEqualTo(before);
        assertThat(backlog("old")).isOne();
        assertThat(
                        api.call(
                                        "POST",
                                        "/dry-run",
                                        "{'requests': [{'method': 'POST', 'path':"
                                                + " '/api/v1/drain'}]}")
                                .at("/refused/error")
                                .asString())
                .contains("has no dry run");
    }
}
