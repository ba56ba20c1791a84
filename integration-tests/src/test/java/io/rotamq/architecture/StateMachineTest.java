package io.rotamq.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Durable state has one way to change, so that recovery cannot have another. */
class StateMachineTest {
    @Test
    void onlyApplyingAChangeAltersASession() {
        assertThat(
                        callers(
                                "InflightTable#(add|remove)|SendQueue#(add|remove.*)"
                                    + "|SessionSubscriptions#(put|remove)"
                                    + "|SessionState#update|RetainedReplay#(sent|recordedAs)"
                                    + "|SessionRecordWriter#(open|advanceSequence|deleteDeliveriesSingly"
                                    + "|markReplayRecorded|close)"))
                .allMatch(
                        caller -> caller.matches("SessionChange\\$\\w+#apply|SessionState#update"));
        assertThat(callers("SessionChange(\\$\\w+)?#apply")).containsOnly("SessionState#apply");
    }

    @Test
    void onlyAChangeThatIsExecutedWritesRecordsOfASession() {
        assertThat(
                        callers(
                                "SessionRecordWriter#(session|(un)?subscribed|inbound|queued|sent"
                                        + "|pubrecReceived|removed|replay.*|ended|erase)"))
                .allMatch(caller ->
                        caller.matches("SessionChange\\$\\w+#write|SessionRecordWriter#\\w+"));
        assertThat(callers("SessionChange(\\$\\w+)?#write")).containsOnly("SessionState#execute");
    }

    @Test
    void commandsDecideAndCarryOutNothing() {
        assertThat(callers("SessionState#(execute|apply)"))
                .noneMatch(caller -> caller.startsWith("SessionCommands#"));
    }

    @Test
    void onlyTheReplayOfAChangeAltersWhatIsRetained() {
        assertThat(callers("RetainedMessages#(put|remove)|RetainedVersions#set"))
                .allMatch(caller -> caller.matches("RetainedStore#replay|RetainedMessages#\\w+"));
    }

    /** Who in the core uses what matches, both as {@code Class#member}. */
    private static List<String> callers(String targets) {
        List<String> callers =
                Production.CLASSES.stream()
                        .filter(type -> type.getPackageName().startsWith("io.rotamq.core"))
                        .flatMap(type -> type.getAccessesFromSelf().stream())
                        .filter(access ->
                                name(access.getTargetOwner().getName(), access.getName())
                                        .matches(targets))
                        .map(StateMachineTest::origin)
                        .toList();
        assertThat(callers).as("users of %s", targets).isNotEmpty();
        return callers;
    }

    private static String origin(JavaAccess<?> access) {
        return name(access.getOriginOwner().getName(), access.getOrigin().getName());
    }

    private static String name(String type, String member) {
        return type.substring(type.lastIndexOf('.') + 1) + "#" + member;
    }
}
