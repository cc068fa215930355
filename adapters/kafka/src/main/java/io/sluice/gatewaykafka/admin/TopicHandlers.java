package io.sluice.gatewaykafka.admin;

import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.wire.KafkaApi;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.sluice.gatewaykafka.wire.KafkaWriter;
import io.vertx.core.Future;
import java.util.Map;

/** The handlers of the requests about topics and their configs. */
public final class TopicHandlers {
    private TopicHandlers() {}

    /** Makes them for one event loop. */
    public static Map<KafkaApi, KafkaHandler> open(Timers timers) {
        ControlCalls calls = new ControlCalls(timers);
        TopicRequests topics = new TopicRequests(calls);
        return Map.of(
                KafkaApi.METADATA,
                new MetadataHandler(calls),
                KafkaApi.CREATE_TOPICS,
                topics::create,
                KafkaApi.CREATE_PARTITIONS,
                topics::grow,
                KafkaApi.DELETE_TOPICS,
                topics::delete,
                KafkaApi.DESCRIBE_CONFIGS,
                new DescribeConfigsHandler(),
                KafkaApi.ALTER_CONFIGS,
                new AlterConfigsHandler(calls, false),
                KafkaApi.INCREMENTAL_ALTER_CONFIGS,
                new AlterConfigsHandler(calls, true),
                KafkaApi.DESCRIBE_ACLS,
                request -> Future.succeededFuture(TopicHandlers::writeNoAcls));
    }

    /** The error of a Kafka without ACLs, for any filter. It is the only one that MirrorMaker passes over. */
    private static void writeNoAcls(KafkaWriter out) {
        out.int32(0)
                .error(KafkaError.SECURITY_DISABLED)
                .string("there are no ACLs: the permissions of the tenant's keys take their place")
                .count(0);
    }
}
