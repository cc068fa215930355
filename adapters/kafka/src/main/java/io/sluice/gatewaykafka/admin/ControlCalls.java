package io.sluice.gatewaykafka.admin;

import io.sluice.gateway.spi.Timers;
import io.sluice.gateway.spi.session.QueueChangeScheduler;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.vertx.core.Future;
import java.util.function.Supplier;

/**
 * Passes the changes of topics on one event loop through a {@link QueueChangeScheduler}. <em>Confined to:</em> the
 * loop.
 */
final class ControlCalls {
    /** Clients give up after 30 seconds. */
    static final int WAIT_MS = 20_000;

    private final QueueChangeScheduler<AdminOutcome> queue;

    ControlCalls(Timers timers) {
        this.queue = new QueueChangeScheduler<>(
                timers,
                AdminOutcome::isOpen,
                AdminOutcome.again("earlier changes took too long: send the request again"));
    }

    /**
     * Repeats the attempt while its outcome {@link AdminOutcome#isOpen is open}. No attempt begins after
     * {@code waitMs}.
     */
    Future<AdminOutcome> run(KafkaClient client, String name, int waitMs, Supplier<Future<AdminOutcome>> attempt) {
        client.state(ControlCalls.class, first -> {
            client.onClose(() -> queue.forget(client.gateway()));
            return this;
        });
        return queue.run(client.gateway(), name, waitMs, attempt);
    }
}
