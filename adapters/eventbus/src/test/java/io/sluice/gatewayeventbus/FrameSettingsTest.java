package io.sluice.gatewayeventbus;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import org.junit.jupiter.api.Test;

final class FrameSettingsTest {
    private static final String JOBS = AdapterRig.JOBS;

    private final AdapterRig rig = new AdapterRig();
    private final RigBridgeClient client = RigBridgeClient.of(rig);

    @Test
    void reportsTheHeadersOfARegisterThatDoNotApply() {
        client.register(JOBS, "'headers':{'prefetch':'5','subscription':'billing','selector':'n > 1'}");
        client.register("amqp/missing", "'headers':{'colour':'red'}");
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "prefetch without ack on amqp/jobs",
                        "selector on amqp/jobs",
                        "subscription of a work queue on amqp/jobs");
    }

    @Test
    void reportsTheSettingsOfStoredMessages() {
        client.send(JOBS, "'headers':{'delayMs':'500','confirm':'reply'}");
        client.write(RigBridgeClient.frame("publish", JOBS, "'replyAddress':'r'", "'headers':{'confirm':true}"));
        client.send("amqp/missing", "'headers':{'ttlMs':'500'}");
        assertThat(rig.ignoredSettings())
                .containsExactly(
                        "confirm without a reply handler on amqp/jobs",
                        "confirm=true on amqp/jobs",
                        "delayMs on amqp/jobs",
                        "replyAddress of a publish on amqp/jobs");
    }

    @Test
    void defaultHeadersOnEveryFrameCauseNoReport() {
        String headers = "'headers':{'ack':'reply','confirm':'reply','prefetch':'5','timeout':'900'}";
        client.register(JOBS, headers).send(JOBS, "'replyAddress':'r'", headers);
        client.send(JOBS, "'headers':{'customer':'7'}");
        assertThat(rig.jobs().unacked()).isEqualTo(2);
        assertThat(rig.ignoredSettings()).isEmpty();
    }
}
