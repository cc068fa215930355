package io.sluice.gatewayamqp091;

import io.sluice.gatewayamqp091.codec.FieldWriter;
import io.sluice.gatewayamqp091.codec.MethodId;
import io.vertx.core.Future;
import java.util.function.Consumer;

/** The answer to a synchronous method. */
record MethodAnswer(MethodId method, Consumer<FieldWriter> fields) {
    /** The client wants none, or has it already. */
    static final MethodAnswer NONE = of(MethodId.NONE);

    static MethodAnswer of(MethodId method) {
        return new MethodAnswer(method, RabbitWriter.NO_FIELDS);
    }

    MethodAnswer unless(boolean noWait) {
        return noWait ? NONE : this;
    }

    Future<MethodAnswer> now() {
        return Future.succeededFuture(this);
    }
}
