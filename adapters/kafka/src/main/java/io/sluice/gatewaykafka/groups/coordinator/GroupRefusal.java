package io.sluice.gatewaykafka.groups.coordinator;

import io.sluice.gateway.spi.session.GroupSessionState;
import io.sluice.gatewaykafka.wire.KafkaError;
import io.vertx.core.Future;
import java.util.function.Function;

/** Fails a call about a consumer group as a whole. */
public final class GroupRefusal extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final KafkaError error;

    GroupRefusal(KafkaError error) {
        super(error.name(), null, false, false);
        this.error = error;
    }

    public KafkaError error() {
        return error;
    }

    public static <T> Future<T> of(KafkaError error) {
        return Future.failedFuture(new GroupRefusal(error));
    }

    /** For {@link Future#recover}: turns a refusal into a result, and passes bugs on. */
    public static <T> Function<Throwable, Future<T>> as(Function<KafkaError, T> result) {
        return cause -> cause instanceof GroupRefusal refusal
                ? Future.succeededFuture(result.apply(refusal.error))
                : Future.failedFuture(cause);
    }

    static GroupRefusal ofStore(GroupSessionState.Failure failure) {
        return new GroupRefusal(
                switch (failure) {
                    case ENDED -> KafkaError.NOT_COORDINATOR;
                    case BUSY -> KafkaError.COORDINATOR_LOAD_IN_PROGRESS;
                    case FULL -> KafkaError.COORDINATOR_NOT_AVAILABLE;
                });
    }
}
