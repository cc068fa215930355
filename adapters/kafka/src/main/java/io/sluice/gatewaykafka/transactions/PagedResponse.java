package io.sluice.gatewaykafka.transactions;

import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Refusal;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.link.KafkaResponse;
import io.sluice.gatewaykafka.link.RequestCosts;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Builds the response to a request that needs several queries to shards. Each query is an operation of the tenant, and
 * the results are charged to its heap. <em>Confined to:</em> one event loop.
 */
final class PagedResponse {
    private static final int THROTTLED_PAUSE_MS = 100;

    private final KafkaClient client;
    private final HeapCharge charge;
    private final Promise<KafkaResponse> response = Promise.promise();

    PagedResponse(KafkaClient client) {
        this.client = client;
        this.charge = client.heap().part(0);
    }

    Future<KafkaResponse> begin(Runnable firstStep) {
        run(firstStep);
        return response.future();
    }

    /**
     * Sends a query. It waits while the tenant is throttled, since a client that started again might never reach the
     * last page.
     */
    <P> void ask(Supplier<Future<QueueAdmin.Paged<P>>> question, Consumer<P> found, Runnable unanswered) {
        question.get().onFailure(this::fail).onSuccess(paged -> {
            P page = paged.page();
            if (page != null) {
                later(() -> found.accept(page));
            } else if (paged.verdict() instanceof Verdict.Refused refused && refused.code() == ErrorCode.THROTTLED) {
                client.gateway().after(THROTTLED_PAUSE_MS, () -> run(() -> ask(question, found, unanswered)));
            } else {
                later(unanswered);
            }
        });
    }

    /** Runs the step as a later task of the event loop, unless the connection has ended. */
    void later(Runnable step) {
        client.gateway().after(0, () -> run(step));
    }

    private void run(Runnable step) {
        if (client.gateway().hasEnded()) {
            return;
        }
        long startNs = client.services().timers().nowNs();
        try {
            step.run();
        } catch (RuntimeException failure) {
            fail(failure);
        }
        client.worked(RequestCosts.timedBytes(client.services().timers().nowNs() - startNs));
    }

    private void fail(Throwable failure) {
        charge.close();
        response.tryFail(failure);
    }

    /**
     * Charges the heap for more results.
     *
     * @throws Refusal if the response may not grow by that much
     */
    void keep(long bytes) {
        long total = charge.bytes() + bytes;
        if (total > RequestCosts.MAX_RESPONSE_BYTES) {
            throw Refusal.of(ErrorCode.QUOTA_EXCEEDED, "its response is too large: ask for less, or add a filter");
        }
        String refusal = total > RequestCosts.FREE_BYTES ? charge.refusal(bytes) : null;
        if (refusal != null) {
            throw Refusal.of(ErrorCode.QUOTA_EXCEEDED, refusal);
        }
        charge.add(bytes);
    }

    void release(long bytes) {
        charge.add(-bytes);
    }

    void complete(KafkaResponse whole) {
        response.complete(out -> {
            charge.close();
            whole.write(out);
        });
    }
}
