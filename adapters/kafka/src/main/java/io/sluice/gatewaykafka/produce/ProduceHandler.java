package io.sluice.gatewaykafka.produce;

import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.records.RecordDecoder;
import io.vertx.core.Future;

/** Serves Produce for the clients of one event loop. */
public final class ProduceHandler implements KafkaHandler {
    private final RecordDecoder decoder = new RecordDecoder();
    private final ProducerIds ids;

    public ProduceHandler(ProducerIds ids) {
        this.ids = ids;
    }

    @Override
    public Future<KafkaAnswer> handle(KafkaRequest request) {
        ProduceCall call = new ProduceCall(request);
        // Clients have no negative ids.
        request.client()
                .state(ProducingClient.class, client -> new ProducingClient(client, decoder, ~ids.next()))
                .take(call);
        return call.answer();
    }
}
