package io.sluice.gatewaypulsar;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gatewaypulsar.wire.Fields;
import io.sluice.metrics.IgnoredSetting;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.common.api.proto.BaseCommand;
import org.apache.pulsar.common.api.proto.BaseCommand.Type;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.junit.jupiter.api.Test;

/** Which settings of Pulsar's clients are reported as having no effect. */
class ClientSettingsTest {
    private final PulsarRig rig = new PulsarRig();
    private final WireClient client = rig.connect();

    private static List<String> names(List<IgnoredSetting> settings) {
        return settings.stream().map(IgnoredSetting::name).toList();
    }

    @Test
    void reportsTheSettingsOfAConsumerOnlyIfTheyAreSetAndHaveNoEffect() {
        rig.node.admin.makeQueue("pulsar/table", Map.of("form", "stream", "compact", true));
        client.ask(
                WireClient.subscribe(
                        SubType.Exclusive,
                        2,
                        each -> each.setTopic("table")
                                .setReadCompacted(true)
                                .setReplicateSubscriptionState(false)
                                .setPriorityLevel(1)),
                Type.SUCCESS);
        client.ask(
                WireClient.subscribe(
                        SubType.Exclusive,
                        3,
                        each -> each.setTopic("non-persistent://a/b/c").setReplicateSubscriptionState(true)),
                Type.ERROR);
        assertThat(rig.node.ignoredSettings()).isEmpty();

        client.ask(
                WireClient.subscribe(
                        SubType.Exclusive,
                        1,
                        each -> each.setReadCompacted(true)
                                .setReplicateSubscriptionState(true)
                                .addSubscriptionProperty()
                                .setKey("region")
                                .setValue("eu")),
                Type.SUCCESS);
        BaseCommand ack = client.ackOf(AckType.Cumulative, 0);
        ack.getAck().addProperty().setKey("epoch").setValue(1);
        client.tell(ack);

        assertThat(rig.node.ignoredSettings())
                .containsExactly(
                        "properties on pulsar/t",
                        "readCompacted on a stream without compaction on pulsar/t",
                        "replicateSubscriptionState on pulsar/t",
                        "subscriptionProperties on pulsar/t");
    }

    @Test
    void reportsAProducersOwnNameAndTheReplicationOfItsMessages() {
        for (String generated : List.of("sluice-0123", "t-s-consumer-abcde-DLQ")) {
            client.ask(WireClient.producer(each -> each.setProducerName(generated)), Type.PRODUCER_SUCCESS);
        }
        client.send(WireClient.metadata(0).setEventTime(5), new byte[1]);
        client.next(Type.SEND_RECEIPT);
        assertThat(rig.node.ignoredSettings()).isEmpty();

        client.ask(WireClient.producer(each -> each.setProducerName("billing")), Type.PRODUCER_SUCCESS);
        for (String cluster : List.of("__local__", "us-west")) {
            var metadata = WireClient.metadata(1);
            metadata.addReplicateTo(cluster);
            client.send(metadata, new byte[1]);
            client.next(Type.SEND_RECEIPT);
        }

        assertThat(rig.node.ignoredSettings())
                .containsExactly(
                        "disableReplication on pulsar/t",
                        "producerName as a guard against duplicates on pulsar/t",
                        "replicationClusters on pulsar/t");
    }

    @Test
    void reportsThePrincipalThatAProxyPassesOn() {
        BaseCommand connect = WireClient.connect("Pulsar-Java-v4.2.4", "acme:" + AdapterRig.KEY);
        connect.getConnect().setProxyToBrokerUrl("broker:6650").setOriginalPrincipal("alice");
        rig.socket().ask(connect, Type.CONNECTED);

        assertThat(rig.node.ignoredSettings()).containsExactly("originalPrincipal on ");
    }

    @Test
    void aFieldOfALaterProtocolIsUnknownUnlessItIsZero() {
        // The fields 20, 21 and 40, with the values 1, 0 and 1.
        Fields later = Fields.of(new byte[] {(byte) 0xA0, 1, 1, (byte) 0xA8, 1, 0, (byte) 0xC0, 2, 1});

        assertThat(names(FieldSettings.SUBSCRIBE.ignoredIn(later))).containsExactly("field 20", "field 40");
    }

    @Test
    void findsThePoliciesOfANamespaceThatAreSet() {
        String defaults = """
                {"auth_policies": {"namespace_auth": {}}, "replication_clusters": ["standalone"], "deleted": false,
                 "bundles": {"numBundles": 4}, "offload_threshold": -1, "subscription_auth_mode": "None",
                 "is_allow_auto_update_schema": true, "retention_policies": null, "subscription_types_enabled": []}""";
        String set = """
                {"deduplicationEnabled": true, "retention_policies": {"retentionTimeInMinutes": -1}, "retension": 1,
                 "replication_clusters": ["a", "b"], "is_allow_auto_update_schema": false}""";

        assertThat(AdminSettings.inPolicies(defaults)).isEmpty();
        assertThat(AdminSettings.inPolicies("{")).isEmpty();
        assertThat(names(AdminSettings.inPolicies(set)))
                .containsExactly(
                        "deduplicationEnabled",
                        "retention_policies",
                        "retension",
                        "several clusters",
                        "is_allow_auto_update_schema");
        assertThat(names(AdminSettings.inQuery("force=false&bundle=0x0&other&")))
                .containsExactly("bundle", "other");
    }
}
