package io.sluice.gatewayrocketmq;

import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A function that is called once, and then releases what it has captured. Vert.x keeps the function of
 * {@code Future.compose} until the result is complete, so an open request would keep its whole frame in memory.
 *
 * <p><em>Confined to:</em> one event loop.
 */
final class OneShot<T extends @Nullable Object, R> implements Function<T, R> {
    private @Nullable Function<T, R> function;

    private OneShot(Function<T, R> function) {
        this.function = function;
    }

    static <T extends @Nullable Object, R> Function<T, R> of(Function<T, R> function) {
        return new OneShot<>(function);
    }

    @Override
    public R apply(T value) {
        Function<T, R> only = Objects.requireNonNull(function);
        function = null;
        return only.apply(value);
    }
}
