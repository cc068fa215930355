package io.sluice.spring;

import io.sluice.client.Consumer;
import io.sluice.client.ConsumerOptions;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.protocol.StartPosition;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.springframework.util.ReflectionUtils;

/** A method with {@link SluiceListener}. The bean may be a proxy, so that its transaction commits before the ack. */
record ListenerMethod(Object bean, Method method, SluiceListener settings) {
    /** The consumers of a connection share a bound in bytes. */
    private static final int PREFETCH_BYTES = 256 << 10;

    ListenerMethod {
        if (method.getReturnType() != void.class
                || settings.concurrency() < 1
                || !Set.of(String.class, byte[].class, Delivery.class)
                        .containsAll(List.of(method.getParameterTypes()))) {
            throw new IllegalArgumentException("@SluiceListener " + method
                    + ": must return void, take String, byte[] or Delivery, and have a concurrency of 1 or more");
        }
        ReflectionUtils.makeAccessible(method);
    }

    Consumer subscribe(SluiceClient client, UnaryOperator<String> placeholders) {
        String subscription = placeholders.apply(settings.subscription());
        String start = placeholders.apply(settings.start());
        ConsumerOptions options = ConsumerOptions.DEFAULT
                .withAutoAck(true)
                .withPrefetch(settings.prefetch(), PREFETCH_BYTES)
                .withSubscription(subscription)
                .withDurable(!subscription.isEmpty())
                .withFilter(placeholders.apply(settings.filter()))
                .withWhere(placeholders.apply(settings.where()))
                .withStart(start.isEmpty() ? StartPosition.DEFAULT : StartPosition.parse(start));
        return client.consumer(placeholders.apply(settings.value()), options, this::call);
    }

    private void call(Delivery delivery) {
        ReflectionUtils.invokeMethod(
                method,
                bean,
                Stream.of(method.getParameterTypes())
                        .map(type -> argument(type, delivery))
                        .toArray());
    }

    private static Object argument(Class<?> type, Delivery delivery) {
        if (type == Delivery.class) {
            return delivery;
        }
        return type == String.class ? new String(delivery.body(), StandardCharsets.UTF_8) : delivery.body();
    }
}
