package io.sluice.gatewaykafka.groups;

import io.sluice.gatewaykafka.brokers.Broker;
import io.sluice.gatewaykafka.brokers.KafkaCluster;
import io.sluice.gatewaykafka.groups.coordinator.GroupCoordinators;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.RequestFields;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.api.GroupView;
import io.vertx.core.Future;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Names the node that coordinates all consumer groups and transactions of the client's queue group. */
final class FindCoordinatorHandler implements KafkaHandler {
    private static final int GROUP = 0;
    private static final int TRANSACTION = 1;

    private static final Broker NOBODY = new Broker(/* id= */ -1, "", /* port= */ -1, null);

    /** The coordinator or the error, which is the same for all keys of a request. */
    private record Found(
            Broker broker, KafkaError error, @Nullable String reason) {}

    @Override
    public Future<KafkaResponse> handle(KafkaRequest request) {
        RequestFields in = request.body();
        int keyType = in.int32("keyType");
        List<String> keys = in.strings("coordinatorKeys");
        return find(request.client(), keyType).map(found -> out -> write(out, keys, found));
    }

    private static Future<Found> find(KafkaClient client, int keyType) {
        if (keyType == TRANSACTION && !client.principal().permissions().mayTransactIn(client.group())) {
            String reason = "the API key needs the permission publish:" + client.group() + "/TOPIC";
            client.report("a transaction was refused: " + reason);
            return Future.succeededFuture(refusal(KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, reason));
        } else if (keyType != GROUP && keyType != TRANSACTION) {
            return Future.succeededFuture(
                    refusal(KafkaError.INVALID_REQUEST, "only consumer groups and transactions have a coordinator"));
        } else if (keyType == GROUP && !GroupCoordinators.permits(client)) {
            String reason = "the API key needs the permission consume:" + client.group() + "/TOPIC";
            client.report("a consumer group was refused: " + reason);
            return Future.succeededFuture(refusal(KafkaError.GROUP_AUTHORIZATION_FAILED, reason));
        } else if (client.tenant().groups().containsKey(client.group())
                || !client.principal().permissions().mayManage(client.group(), "*")) {
            return Future.succeededFuture(coordinator(client));
        }
        return client.node()
                .admin()
                .createGroup(client.gateway().caller(), client.group(), GroupForm.STREAM)
                .otherwiseEmpty()
                .map(verdict -> coordinator(client));
    }

    private static Found coordinator(KafkaClient client) {
        GroupView home = client.tenant().groups().get(client.group());
        if (home == null) {
            String reason = "transactions and consumer groups wait until queue group " + client.group()
                    + " exists: create a topic";
            client.report(reason);
            return refusal(KafkaError.COORDINATOR_NOT_AVAILABLE, reason);
        }
        KafkaCluster cluster = client.node().cluster();
        Broker broker = cluster.coordinator(client.peer().hasTls(), home.shard());
        return broker == null
                ? refusal(
                        KafkaError.COORDINATOR_NOT_AVAILABLE,
                        "the coordinator does not serve this port: open it on all nodes")
                : new Found(broker, KafkaError.NONE, null);
    }

    private static Found refusal(KafkaError error, String reason) {
        return new Found(NOBODY, error, reason);
    }

    private static void write(ResponseWriter out, List<String> keys, Found found) {
        if (out.has("coordinators")) {
            out.list("coordinators", keys, key -> writeError(writeBroker(out.put("key", key), found.broker), found));
        } else {
            writeBroker(writeError(out, found), found.broker);
        }
    }

    private static ResponseWriter writeError(ResponseWriter out, Found found) {
        return out.put("errorCode", found.error).put("errorMessage", found.reason);
    }

    private static ResponseWriter writeBroker(ResponseWriter out, Broker broker) {
        return out.put("nodeId", broker.id()).put("host", broker.host()).put("port", broker.port());
    }
}
