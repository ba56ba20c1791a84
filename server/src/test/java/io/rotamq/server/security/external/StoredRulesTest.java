package io.rotamq.server.security.external;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.core.connection.access.LoginGrant;
import io.rotamq.core.connection.access.LoginMethod;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.ConnectionInfo;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.TopicFilter;
import io.rotamq.mqtt.topic.TopicName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules that sessions and wills store, as earlier releases write and read them. */
class StoredRulesTest {
    private static String acl(String... rules) {
        return ("{'acl':[" + String.join(",", rules) + "]}").replace('\'', '"');
    }

    @Test
    void areStoredWithoutWhatAnEarlierReleaseWouldIgnoreOrRefuse() {
        String given =
                acl(
                        "{'permission':'allow','action':'all','topic':'#','ipaddr':'10.0.0.0/8'}",
                        "{'permission':'deny','action':'pub','topics':['a','b'],'qos':1,'new':1}",
                        "{'permission':'allow','action':'sub','topic':'c','ipaddr':'2001:db8::/32'}");
        ConnectionInfo connection = new ConnectionInfo("mqtt", "[2001:db8:0:0:0:0:0:7]:1", null);
        Identity client =
                new Identity(
                        "c",
                        "ann",
                        connection,
                        null,
                        new LoginGrant(LoginMethod.HTTP, null, given, 0));

        assertThat(new RuleResolver().resolve(client).principal())
                .isEqualTo(
                        "ann\0"
                                + acl(
                                        "{'permission':'deny','action':'pub','qos':1,'topic':'a','rotamq_rule':2}",
                                        "{'permission':'deny','action':'pub','qos':1,'topic':'b'}",
                                        "{'permission':'allow','action':'sub','topic':'c'}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'username_re': '^ann'  | true  | true
                    'username_re': '^bob'  | false | false
                    'ipaddr': '10.0.0.0/8' | true  | false
                    'ipaddr': 'office'     | true  | false
                    'weekday': 'monday'    | true  | false
                    """)
    void aStoredConditionThatCannotBeJudgedKeepsTheQueueButAllowsNoWill(
            String condition, boolean subscribed, boolean will) {
        String stored = acl("{'permission':'allow','action':'all','topic':'t'," + condition + "}");

        LoginRules rules = LoginRules.of(Identity.offline("c", "ann\0" + stored), stored);

        assertThat(rules.subscribe(TopicFilter.parse("t"), 1))
                .isEqualTo(subscribed ? Decision.ALLOWED : null);
        assertThat(rules.publish(TopicName.of("t"), 1, false))
                .isEqualTo(will ? Decision.ALLOWED : null);
    }
}
