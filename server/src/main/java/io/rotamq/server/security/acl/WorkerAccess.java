package io.rotamq.server.security.acl;

import io.rotamq.config.parser.Glob;
import io.rotamq.config.settings.SecuritySettings.AclRule;
import io.rotamq.core.port.Authorizer;
import io.rotamq.core.port.Identity;
import io.rotamq.mqtt.topic.SubscriptionFilter;
import io.rotamq.mqtt.topic.TopicFilter;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Who the access rules let work for a durable group. The broker does not know a group's workers
 * while they are offline, so this tries one client for each user and client pattern that a rule
 * names.
 */
public final class WorkerAccess {
    private static final String ANY = Glob.ANY.pattern();
    private static final TopicFilter EVERYTHING = Objects.requireNonNull(TopicFilter.parse("#"));

    private final List<AclRule> rules;
    private final Authorizer authorizer;

    /**
     * Stands for the clients that match two patterns, since a pattern matches itself.
     *
     * @param user null for anonymous clients
     */
    public record Client(@Nullable String user, String id) {
        /** Such as {@code user billing}. */
        public String describe() {
            String who =
                    user == null
                            ? "anonymous clients"
                            : user.equals(ANY) ? "all users" : "user " + user;
            return id.equals(ANY) ? who : who + " with the client identifier " + id;
        }
    }

    /**
     * @param denies whether what no rule allows is denied
     */
    public WorkerAccess(List<AclRule> rules, boolean denies) {
        this.rules = rules;
        this.authorizer = denies ? new AccessRules(rules) : Authorizer.ALLOW_ALL;
    }

    public boolean allows(Client client, SubscriptionFilter group) {
        return authorizer.joinDurable(identity(client), group, 1)
                instanceof Authorizer.Decision.Allowed;
    }

    /** The clients that may subscribe to a group. */
    public List<Client> allowed(SubscriptionFilter group) {
        Set<Client> clients = new LinkedHashSet<>();
        for (AclRule rule : rules) {
            String user = rule.anonymous() ? null : rule.user().pattern();
            String id = rule.client().pattern();
            clients.add(new Client(user, id));
            // Such a rule gives each user, or each client, the group of its own name.
            if (rule.topic().startsWith("$share/%u/") && ANY.equals(user)) {
                clients.add(new Client(group.shareName(), id));
            } else if (rule.topic().startsWith("$share/%c/") && ANY.equals(id)) {
                clients.add(new Client(user, String.valueOf(group.shareName())));
            }
        }
        return clients.stream().filter(each -> allows(each, group)).toList();
    }

    /**
     * A client that may subscribe under one name of a group and not under another, unless some
     * other client may do both. One that may read every topic is taken for an operator, who does
     * not count.
     */
    public Optional<Client> lacking(SubscriptionFilter has, SubscriptionFilter needs) {
        List<Client> workers = allowed(has).stream().filter(each -> !readsAll(each)).toList();
        return workers.stream().anyMatch(each -> allows(each, needs))
                ? Optional.empty()
                : workers.stream().findFirst();
    }

    private boolean readsAll(Client client) {
        return authorizer.subscribe(identity(client), EVERYTHING)
                instanceof Authorizer.Decision.Allowed;
    }

    private static Identity identity(Client client) {
        return Identity.offline(client.id(), client.user());
    }
}
