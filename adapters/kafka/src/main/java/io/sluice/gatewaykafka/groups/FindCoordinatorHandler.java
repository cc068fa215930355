package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.KafkaCluster;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.api.GroupView;
import io.vertx.core.Future;
import org.jspecify.annotations.Nullable;

/** Names the node that coordinates all consumer groups of the client's queue group. */
final class FindCoordinatorHandler implements KafkaHandler {
    private static final int GROUP = 0;
    private static final int TRANSACTION = 1;
    private static final String NO_TRANSACTIONS =
            "Sluice does not serve Kafka's transactions: remove transactional.id, and process at least once";

    @Override
    public Future<KafkaAnswer> handle(KafkaRequest request) {
        KafkaClient client = request.client();
        int version = request.version();
        request.body().string();
        int keyType = version >= 1 ? request.body().int8() : GROUP;
        if (keyType == TRANSACTION) {
            client.report(NO_TRANSACTIONS);
            return Future.succeededFuture(
                    refusal(version, KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, NO_TRANSACTIONS));
        } else if (keyType != GROUP) {
            return Future.succeededFuture(
                    refusal(version, KafkaError.INVALID_REQUEST, "only consumer groups have a coordinator"));
        } else if (!GroupCoordinators.permits(client)) {
            return Future.succeededFuture(refusal(
                    version,
                    KafkaError.GROUP_AUTHORIZATION_FAILED,
                    "the key needs the permission consume:" + client.group() + "/TOPIC"));
        } else if (client.tenant().groups().containsKey(client.group())
                || !client.principal().permissions().mayManage(client.group(), "*")) {
            return Future.succeededFuture(find(client, version));
        }
        return client.node()
                .admin()
                .createGroup(client.gateway().caller(), client.group(), GroupForm.STREAM)
                .otherwiseEmpty()
                .map(verdict -> find(client, version));
    }

    private static KafkaAnswer find(KafkaClient client, int version) {
        GroupView home = client.tenant().groups().get(client.group());
        if (home == null) {
            String reason = "consumer groups wait until queue group " + client.group() + " exists: create a topic";
            client.report(reason);
            return refusal(version, KafkaError.COORDINATOR_NOT_AVAILABLE, reason);
        }
        KafkaCluster cluster = client.node().cluster();
        Broker broker = cluster.brokers(client.peer().hasTls()).byId(cluster.coordinatorId(home.shard()));
        return broker == null
                ? refusal(
                        version,
                        KafkaError.COORDINATOR_NOT_AVAILABLE,
                        "the coordinator does not serve this port: open it on all nodes")
                : out -> begin(out, version, KafkaError.NONE, null)
                        .int32(broker.id())
                        .string(broker.host())
                        .int32(broker.port());
    }

    private static KafkaAnswer refusal(int version, KafkaError error, String reason) {
        return out -> begin(out, version, error, reason).int32(-1).string("").int32(-1);
    }

    private static KafkaWriter begin(KafkaWriter out, int version, KafkaError error, @Nullable String reason) {
        return version >= 1 ? out.int32(0).error(error).string(reason) : out.error(error);
    }
}
