package io.rotamq.server.doctor;

import io.rotamq.config.parser.ConfigurationException;
import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.core.store.SubscriptionRecord;
import io.rotamq.core.stream.model.Catalog;
import io.rotamq.core.stream.model.DefaultDeadLetters;
import io.rotamq.core.stream.model.GroupDefinition;
import io.rotamq.core.stream.model.StreamDefinition;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.server.security.acl.Acl;
import io.rotamq.server.security.record.AccessRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The configuration and the store of one node of the previous release. */
record Installation(WrittenSettings settings, StoredState stored) {

    /** Those that the broker has made for itself are left out. */
    Stream<StreamDefinition> storedStreams() {
        return stored.catalog.streams().stream()
                .filter(stream -> !DefaultDeadLetters.isAllOf(new Catalog(List.of(stream))));
    }

    Stream<GroupDefinition> storedGroups() {
        return stored.catalog.streams().stream().flatMap(each -> each.groups().stream());
    }

    /** Describes the stored durable groups that pass a test. */
    Stream<String> groups(Predicate<GroupDefinition> test) {
        return storedGroups().filter(test).map(group -> "the group " + group.share());
    }

    Stream<WrittenSettings.Entry> groupsOfFile() {
        return settings.entries("streams").flatMap(stream -> stream.entries("subscriptions"));
    }

    boolean hasDurableGroups() {
        return storedGroups().findAny().isPresent() || groupsOfFile().findAny().isPresent();
    }

    boolean isDurable(SubscriptionFilter filter) {
        return stored.catalog.serving(filter).isPresent();
    }

    /** Describes the stored sessions that pass a test. */
    Stream<String> sessions(Predicate<StoredState.Session> test) {
        return stored.sessions.stream().filter(test).map(StoredState.Session::describe);
    }

    Stream<String> sessionsWith(Predicate<SubscriptionRecord> test) {
        return sessions(session -> session.subscriptions().stream().anyMatch(test));
    }

    /** Whether the configuration names a source of users. */
    boolean configuresUsers() {
        return settings.hasAny(
                "security.users-file",
                "security.jwt.secret",
                "security.jwt.jwks-file",
                "security.jwt.jwks-url",
                "security.http.login.url");
    }

    boolean hasUsers() {
        return configuresUsers() || stored.access.isUsed(AccessRecord.USER);
    }

    Acl acl() {
        List<AclRule> ofFile = new ArrayList<>();
        for (WrittenSettings.Entry entry : settings.entries("security.acl").toList()) {
            try {
                ofFile.add(SecuritySettings.runtimeRule(entry.raw()));
            } catch (ConfigurationException _) {
                // The check of the settings reports it.
            }
        }
        return Acl.of(ofFile, stored.access);
    }
}
