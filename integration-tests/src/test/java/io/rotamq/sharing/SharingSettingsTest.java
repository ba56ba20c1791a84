package io.rotamq.sharing;

import static org.assertj.core.api.Assertions.assertThat;

import io.rotamq.testkit.ApiBroker;
import io.rotamq.testkit.ConnectPacket;
import io.rotamq.testkit.Property;
import io.rotamq.testkit.RawClient;
import io.rotamq.testkit.SubscribePacket;
import org.junit.jupiter.api.Test;

/** Sharing settings that are changed at runtime. */
class SharingSettingsTest {
    private static int join(RawClient client, String share) {
        return client.trySubscribe(SubscribePacket.id(1).filter("$share/" + share + "/t", 1))
                .code();
    }

    private static long announced(ApiBroker api) {
        return api.open()
                .connect(ConnectPacket.v5(""))
                .properties()
                .number(Property.SHARED_AVAILABLE, 1);
    }

    @Test
    void switchingOffRefusesNewWorkersAndKeepsPresentOnes() {
        try (ApiBroker api = new ApiBroker()) {
            RawClient worker = api.worker("member", "$share/a/t");
            api.call("PATCH", "/sharing", "{'enabled':false}");
            assertThat(announced(api)).isZero();
            assertThat(join(worker, "b")).isEqualTo(0x9E);
            assertThat(join(api.client(ConnectPacket.v4("old")), "a")).isEqualTo(0x80);
            api.call("POST", "/publish", "{'topic':'t','payload':'x'}");
            assertThat(worker.receive().text()).isEqualTo("x");
            api.call("DELETE", "/sharing", "");
            assertThat(join(worker, "b")).isOne();
        }
    }

    @Test
    void oneGroupCanBeAllowedThoughTheFileAllowsNone() {
        try (ApiBroker api = new ApiBroker("sharing.enabled=false")) {
            api.call("PATCH", "/sharing?share=a&filter=t", "{'enabled':true}");
            RawClient client = api.client("client");
            assertThat(announced(api)).isOne();
            assertThat(join(client, "a")).isOne();
            assertThat(join(client, "b")).isEqualTo(0x9E);
        }
    }

    @Test
    void changingOneGroupKeepsItsOtherOptionsAndOtherGroups() {
        try (ApiBroker api = new ApiBroker()) {
            api.call("PUT", "/sharing/rules", "{'share':'a*','strategy':'random','max-members':7}");
            api.worker("member", "$share/a/t");
            api.call("PATCH", "/sharing?share=a&filter=t", "{'strategy':'sticky'}");
            api.call("PATCH", "/sharing?share=a&filter=t", "{'initial-pick':'local'}");
            assertThat(api.get("/group?share=a&filter=t").path("settings").toString())
                    .contains("sticky", "local", "\"max-members\":7");
            api.awaitValue("/sharing?share=ab&filter=t", "/strategy", "random");
            assertThat(
                            api.call("DELETE", "/sharing?share=a&filter=t", "")
                                    .path("strategy")
                                    .asString())
                    .isEqualTo("random");
        }
    }
}
