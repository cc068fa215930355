package io.sluice.spring;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.StartPosition;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ReactiveAdapterRegistry;

/** A method with {@link SluiceListener}. The bean may be a proxy, so that its transaction commits before the ack. */
record ListenerMethod(Object bean, Method method, SluiceListener settings) {
    /** The consumers of a connection share a bound in bytes. */
    private static final int PREFETCH_BYTES = 256 << 10;

    ListenerMethod {
        Class<?> result = method.getReturnType();
        String problem = "";
        if (settings.concurrency() < 1 || settings.batchSize() < 0) {
            problem = "concurrency must be 1 or more, and batchSize 0 or more";
        } else if (settings.batchSize() > 0 && result != void.class) {
            problem = "with a batchSize it must return void: reply to each message with Delivery.reply";
        } else if (!CompletionStage.class.isAssignableFrom(result)
                && (Flow.Publisher.class.isAssignableFrom(result)
                        || ReactiveAdapterRegistry.getSharedInstance().getAdapter(result) != null)) {
            problem = "nothing would subscribe to its result: return a value or a CompletableFuture";
        }
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException("@SluiceListener " + method + ": " + problem);
        }
    }

    /** Starts all consumers of the listener, or none. */
    List<Consumer> subscribe(ApplicationContext context) {
        UnaryOperator<String> placeholders = context.getEnvironment()::resolveRequiredPlaceholders;
        SluiceClient client = context.getBean(SluiceClient.class);
        String queue = placeholders.apply(settings.value());
        ListenerCall call = new ListenerCall(this, context);
        Function<ConsumerOptions, Consumer> open =
                options -> client.listConsumer(queue, options, Math.max(1, settings.batchSize()), call);
        ConsumerOptions options = options(placeholders);
        if (settings.concurrency() > 1 && options.subscription().name().isEmpty()) {
            try {
                // Without a common subscription each consumer would get every message.
                return openAll(open, options.withSubscription("spring-" + UUID.randomUUID()));
            } catch (SluiceException e) {
                // A work queue refuses subscriptions, and needs none.
                if (e.code() != ErrorCode.FORBIDDEN) {
                    throw e;
                }
            }
        }
        return openAll(open, options);
    }

    private List<Consumer> openAll(Function<ConsumerOptions, Consumer> open, ConsumerOptions options) {
        List<Consumer> consumers = new ArrayList<>();
        try {
            while (consumers.size() < settings.concurrency()) {
                consumers.add(open.apply(options));
            }
            return consumers;
        } catch (RuntimeException e) {
            consumers.forEach(Consumer::close);
            throw e;
        }
    }

    private ConsumerOptions options(UnaryOperator<String> placeholders) {
        String subscription = placeholders.apply(settings.subscription());
        String start = placeholders.apply(settings.start());
        return ConsumerOptions.DEFAULT
                .withAutoAck(true)
                .withPrefetch(Math.max(settings.prefetch(), 2 * settings.batchSize()), PREFETCH_BYTES)
                .withSubscription(subscription)
                .withDurable(!subscription.isEmpty())
                .withFilter(placeholders.apply(settings.filter()))
                .withWhere(placeholders.apply(settings.where()))
                .withStart(start.isEmpty() ? StartPosition.DEFAULT : StartPosition.parse(start));
    }
}
