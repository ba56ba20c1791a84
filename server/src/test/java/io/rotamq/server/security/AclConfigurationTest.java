package io.rotamq.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.config.ConfigurationReader;
import io.rotamq.config.LoadedConfiguration;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Authorizer.Decision;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.security.acl.AccessRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules are abbreviated to {@code permission topic [action]}, separated by commas. */
class AclConfigurationTest {
    @TempDir Path directory;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    deny $share/b/#, allow orders                  | $share/b/orders  | false
                    deny $share/b/#, allow orders                  | $share/c/orders  | true
                    deny $share/b/#, allow orders                  | orders           | true
                    deny $share/b/#, allow $SYS/#                  | $share/b/$SYS/x  | false
                    deny $share/+/orders, allow #                  | $share/b/#       | false
                    deny $share/#, allow #                         | $queue/orders    | false
                    deny $queue/#, allow #                         | $share/$queue/x  | false
                    deny secret/#, allow #                         | $share/b/+/x     | false
                    allow $share/b/orders/#                        | $share/b/orders  | true
                    allow $share/b/orders/#                        | orders           | false
                    allow $share/b/+/x                             | $share/b/$SYS/x  | false
                    allow $share/#, allow orders                   | $share/b/secret  | false
                    allow $share/b/#, deny $share/#, allow orders  | $share/b/orders  | true
                    allow $share/b/#, deny $share/#, allow orders  | $share/c/orders  | false
                    allow $share/b/#, deny secret, allow #         | $share/b/secret  | false
                    allow $share/%c/orders                         | $share/$SYS/orders | true
                    allow %c/#                                     | $SYS/#           | false
                    """)
    void rulesMayNameShareGroups(String rules, String subscription, boolean allowed)
            throws Exception {
        LoadedConfiguration loaded = load(rules);
        Authorizer acl = AccessRules.of(loaded.configuration().security().acl());
        SubscriptionFilter filter = SubscriptionFilter.parse(subscription);
        Identity client = Identity.offline("$SYS", null);

        Decision decision =
                filter.isShared()
                        ? acl.join(client, filter.shareName(), filter.filter())
                        : acl.subscribe(client, filter.filter());

        assertThat(decision.equals(Decision.ALLOWED)).isEqualTo(allowed);
        assertThat(loaded.warnings()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    allow a/${clientid}/#          | write %c for ${clientid}
                    allow $share/b/orders publish  | remove the share prefix
                    deny $share/b, allow #         | write $share/NAME/#
                    allow $SYS/x publish           | use action: subscribe
                    allow #, deny secret/#         | overridden by rule 1
                    allow orders, deny $share/b/#  | overridden by rule 1 for plain groups
                    allow #, allow $share/b/a      | overridden by rule 1, because
                    deny a, allow $share/b/a       | overridden by rule 1, because
                    deny secret/#                  | everything is denied
                    allow $share/b/#               | allows a share name but no topic
                    """)
    void aRuleThatCannotWorkGetsAWarningWithTheFix(String rules, String fix) throws Exception {
        assertThat(load(rules).warnings()).singleElement().asString().contains("rotamq.yaml:", fix);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "allow jobs/#, allow $share/pool/jobs/#",
                "allow jobs/# subscribe, allow $share/+/jobs/#",
                "allow jobs/#, allow $share/pool/#"
            })
    void theRuleThatAdmitsToADurableGroupGetsNoWarning(String rules) throws Exception {
        LoadedConfiguration loaded = load(rules);

        assertThat(admitsToDurableGroup(loaded)).isTrue();
        assertThat(admitsToDurableGroup(load(rules.split(", ", -1)[0]))).isFalse();
        assertThat(loaded.warnings()).isEmpty();
    }

    @Test
    void aDenialThatClosesADurableGroupIsNotSaidToBeRemovable() throws Exception {
        LoadedConfiguration loaded = load("allow jobs/#, deny $share/pool/#, allow #");

        assertThat(admitsToDurableGroup(loaded)).isFalse();
        assertThat(admitsToDurableGroup(load("allow jobs/#, allow #"))).isTrue();
        assertThat(loaded.warnings()).singleElement().asString().endsWith("above that rule");
    }

    private static boolean admitsToDurableGroup(LoadedConfiguration loaded) {
        return AccessRules.of(loaded.configuration().security().acl())
                .joinDurable(
                        Identity.offline("worker", null),
                        SubscriptionFilter.parse("$share/pool/jobs/#"),
                        1)
                .equals(Decision.ALLOWED);
    }

    private LoadedConfiguration load(String rules) throws Exception {
        StringBuilder yaml = new StringBuilder("security:\n  acl:\n");
        for (String rule : rules.split(", ", -1)) {
            String[] words = (rule + " all").split(" ", -1);
            yaml.append(
                    "  - {permission: %s, topic: '%s', action: %s}\n"
                            .formatted(words[0], words[1], words[2]));
        }
        return ConfigurationReader.read(
                Files.writeString(directory.resolve("rotamq.yaml"), yaml), Map.of(), List.of());
    }
}
