package io.sluice.gatewaykafka.produce;

import io.sluice.gatewaykafka.link.KafkaAnswer;
import io.sluice.gatewaykafka.link.KafkaHandler;
import io.sluice.gatewaykafka.link.KafkaRequest;
import io.sluice.gatewaykafka.wire.KafkaError;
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
        boolean transactional = request.body().nullableString() != null;
        request.body().int32(); // transaction_timeout_ms
        if (transactional) {
            request.client().report(BatchRefusal.TRANSACTION.message());
            return Future.succeededFuture(out -> out.int32(0)
                    .error(BatchRefusal.TRANSACTION.error())
                    .int64(-1)
                    .int16(-1));
        }
        long id = next();
        return Future.succeededFuture(
                out -> out.int32(0).error(KafkaError.NONE).int64(id).int16(0));
    }
}
