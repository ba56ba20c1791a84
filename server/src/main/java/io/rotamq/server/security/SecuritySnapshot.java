package io.rotamq.server.security;

import io.rotamq.config.settings.SecuritySettings;
import io.rotamq.core.port.Authorizer;
import io.rotamq.server.cluster.digest.FileInUse;
import io.rotamq.server.cluster.digest.SharedFile;
import io.rotamq.server.security.acl.Acl;
import io.rotamq.server.security.external.AuthorizerChain;
import io.rotamq.server.security.record.AccessRecord;
import io.rotamq.server.security.record.AccessRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What decides on logins and topics at one time: the settings and their files, and the records.
 *
 * @param users those of the file; null if there is none
 */
record SecuritySnapshot(
        @Nullable Users users,
        RuntimeUsers runtimeUsers,
        @Nullable JwtLogin jwt,
        @Nullable RevocationLists revocations,
        LoginChain logins,
        Acl acl,
        Authorizer authorizer) {

    /** Reads the files; the message of a failure is for operators. */
    static SecuritySnapshot load(
            SecuritySettings settings, AccessRecords records, @Nullable SecuritySnapshot previous)
            throws IOException {
        Path file = settings.usersFile();
        Users users =
                file == null ? null : Users.open(file, previous == null ? null : previous.users);
        JwtLogin jwt = JwtLogin.open(settings, previous == null ? null : previous.jwt);
        if (jwt != null) {
            jwt.logSkippedKeys();
        }
        RevocationLists revocations = Security.revocations(settings);
        RuntimeUsers all =
                new RuntimeUsers(users, records, previous == null ? null : previous.runtimeUsers);
        Acl acl = Acl.of(settings.acl(), records);
        return new SecuritySnapshot(
                users,
                all,
                jwt,
                revocations,
                new LoginChain(settings, settings.runtimeUsers() ? all : users, jwt, revocations),
                acl,
                AuthorizerChain.of(settings, acl.authorizer()));
    }

    Map<SharedFile, FileInUse> filesInUse() {
        return Map.of(
                SharedFile.USERS, users == null ? FileInUse.NONE : users.inUse(),
                SharedFile.JWT_KEYS, jwt == null ? FileInUse.NONE : jwt.inUse(),
                SharedFile.REVOCATIONS, revocations == null ? FileInUse.NONE : revocations.inUse());
    }

    /** A removed user leaves a record, so logins stay required when the last has gone. */
    SecuritySnapshot withUsers(AccessRecords records) {
        LoginChain next =
                records.isUsed(AccessRecord.USER) ? logins.withRuntimeUsers(runtimeUsers) : logins;
        return new SecuritySnapshot(users, runtimeUsers, jwt, revocations, next, acl, authorizer);
    }

    SecuritySnapshot withRules(AccessRecords records) {
        Acl next = Acl.of(acl.ofFile(), records);
        return new SecuritySnapshot(
                users,
                runtimeUsers,
                jwt,
                revocations,
                logins,
                next,
                AuthorizerChain.withAcl(authorizer, next.authorizer()));
    }
}
