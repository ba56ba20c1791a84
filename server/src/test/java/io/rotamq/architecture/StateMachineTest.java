package io.rotamq.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Durable state has one way to change, so that recovery cannot have another. */
class StateMachineTest {
    @Test
    void onlyTheReplayOfAChangeAltersASession() {
        assertThat(
                        callers(
                                "Inflight#(add|remove)|SendQueue#(add|remove.*)|SubscriptionBook#(put|remove)"
                                    + "|SessionState#describe|RetainedReplay#(sent|recordedAs)"
                                    + "|Diary#(open|placed|spareDeliveries|oweRetained|close)"))
                .allMatch(caller -> caller.matches("Change\\$\\w+#replay|SessionState#describe"));
        assertThat(callers("Change(\\$\\w+)?#replay")).containsOnly("SessionState#replay");
    }

    @Test
    void onlyAChangeThatIsExecutedWritesRecordsOfASession() {
        assertThat(
                        callers(
                                "Diary#(session|(un)?subscribed|inbound|waits|sent|received|gone|retained.*|ends|erase)"))
                .allMatch(caller -> caller.matches("Change\\$\\w+#write|Diary#\\w+"));
        assertThat(callers("Change(\\$\\w+)?#write")).containsOnly("SessionState#execute");
    }

    @Test
    void handlersDecideAndCarryOutNothing() {
        assertThat(callers("SessionState#(execute|replay)"))
                .noneMatch(caller -> caller.startsWith("Handlers#"));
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
                        .filter(
                                access ->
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
