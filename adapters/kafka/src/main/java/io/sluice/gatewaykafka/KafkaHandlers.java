package io.sluice.gatewaykafka;

import io.sluice.gateway.spi.LoopServices;
import io.sluice.gatewaykafka.admin.TopicHandlers;
import io.sluice.gatewaykafka.fetch.FetchCall;
import io.sluice.gatewaykafka.fetch.ListOffsetsCall;
import io.sluice.gatewaykafka.groups.ConsumerGroupApis;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaNode;
import io.sluice.gatewaykafka.produce.ProduceHandler;
import io.sluice.gatewaykafka.produce.ProducerIds;
import io.sluice.gatewaykafka.records.BatchCompressor;
import io.sluice.gatewaykafka.transactions.TransactionRequests;
import io.sluice.gatewaykafka.wire.KafkaApi;
import java.util.EnumMap;
import java.util.Map;

/** The table of handlers. Its fields are what the event loops of a node share. */
final class KafkaHandlers {
    final KafkaNode node;
    final ConsumerGroupApis groups;
    private final BatchCompressor compressor = new BatchCompressor();

    KafkaHandlers(KafkaNode node) {
        this.node = node;
        this.groups = new ConsumerGroupApis(node);
    }

    /** Creates the handlers of one event loop. It must be called on that loop. */
    Map<KafkaApi, KafkaHandler> open(LoopServices services) {
        Map<KafkaApi, KafkaHandler> table = new EnumMap<>(KafkaApi.class);

        // Topics and their configs
        table.putAll(TopicHandlers.open(services.timers()));

        // Producers
        ProducerIds ids = new ProducerIds();
        table.putAll(TransactionRequests.open(ids::next));
        table.put(KafkaApi.PRODUCE, new ProduceHandler(ids));

        // Consumers
        table.put(KafkaApi.FETCH, request -> FetchCall.handle(request, compressor));
        table.put(KafkaApi.LIST_OFFSETS, ListOffsetsCall::handle);

        // Consumer groups
        groups.open(services, table);

        // Deletion of records
        table.put(KafkaApi.DELETE_RECORDS, new RecordDeletion());

        return table;
    }
}
