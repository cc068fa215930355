package io.sluice.gatewaykafka.produce;

import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.vertx.core.Future;
import java.security.SecureRandom;

/** Answers InitProducerId. Ids are 63 random bits, so nothing is logged, and no client can guess another's id. */
public final class ProducerIds implements KafkaHandler {
    private final SecureRandom random = new SecureRandom();

    long next() {
        return random.nextLong() >>> 1;
    }

    @Override
    public Future<KafkaAnswer> handle(KafkaRequest request) {
        // As in Kafka, a producer without transactions gets a new id also if it names its present one.
        if (request.body().nullableString("transactionalId") != null) {
            request.client().report(BatchRefusal.TRANSACTION.message());
            return Future.succeededFuture(out ->
                    out.put("errorCode", BatchRefusal.TRANSACTION.error()).put("producerEpoch", -1));
        }
        long id = next();
        return Future.succeededFuture(out -> out.put("producerId", id));
    }
}
