package io.sluice.gatewaykafka.admin;

import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.ResponseWriter;
import io.vertx.core.Future;
import java.util.EnumMap;
import java.util.Map;

/** The handlers of the requests about topics, their configs and the cluster. */
public final class TopicHandlers {
    private TopicHandlers() {}

    /** Creates the handlers for one event loop. */
    public static Map<KafkaApi, KafkaHandler> open(Timers timers) {
        ControlCalls calls = new ControlCalls(timers);
        TopicRequests topics = new TopicRequests(calls);
        Map<KafkaApi, KafkaHandler> table = new EnumMap<>(KafkaApi.class);
        table.put(KafkaApi.METADATA, new MetadataHandler(calls));
        table.put(KafkaApi.CREATE_TOPICS, topics::create);
        table.put(KafkaApi.CREATE_PARTITIONS, topics::grow);
        table.put(KafkaApi.DELETE_TOPICS, topics::delete);
        table.put(KafkaApi.DESCRIBE_CONFIGS, new DescribeConfigsHandler());
        table.put(KafkaApi.ALTER_CONFIGS, new AlterConfigsHandler(calls, false));
        table.put(KafkaApi.INCREMENTAL_ALTER_CONFIGS, new AlterConfigsHandler(calls, true));
        table.put(KafkaApi.DESCRIBE_CLUSTER, new DescribeClusterHandler());
        table.put(KafkaApi.DESCRIBE_LOG_DIRS, LogDirsCall::handle);
        table.put(KafkaApi.DESCRIBE_ACLS, request -> Future.succeededFuture(TopicHandlers::writeNoAcls));
        // Clients cannot assign replicas, so the list is empty.
        table.put(KafkaApi.LIST_PARTITION_REASSIGNMENTS, request -> Future.succeededFuture(AdminOutcome.DONE::write));
        return table;
    }

    /** The error of a Kafka without ACLs, for any filter. It is the only one that MirrorMaker passes over. */
    private static void writeNoAcls(ResponseWriter out) {
        out.put("errorCode", KafkaError.SECURITY_DISABLED)
                .put("errorMessage", "there are no ACLs: the permissions of the tenant's API keys take their place");
    }
}
