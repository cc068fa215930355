package io.sluice.client;

import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.streams.Pipe;
import io.vertx.core.streams.WriteStream;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Pipes a {@link VertxConsumer} into a Vert.x write stream. It acks each message when its write has succeeded, and
 * nacks it when the write has failed.
 */
final class SettlingPipe implements Pipe<VertxDelivery> {
    private final VertxConsumer source;
    private final Pipe<VertxDelivery> pipe;

    SettlingPipe(VertxConsumer source, Pipe<VertxDelivery> pipe) {
        this.source = source;
        this.pipe = pipe;
    }

    @Override
    public Pipe<VertxDelivery> endOnFailure(boolean end) {
        pipe.endOnFailure(end);
        return this;
    }

    @Override
    public Pipe<VertxDelivery> endOnSuccess(boolean end) {
        pipe.endOnSuccess(end);
        return this;
    }

    @Override
    public Pipe<VertxDelivery> endOnComplete(boolean end) {
        pipe.endOnComplete(end);
        return this;
    }

    @Override
    public Future<Void> to(WriteStream<VertxDelivery> destination) {
        return to(destination, message -> message);
    }

    /**
     * Starts the pipe. The consumer is closed at its end, because its prefetched messages would otherwise wait forever.
     */
    <T> Future<Void> to(WriteStream<T> destination, Function<VertxDelivery, T> convert) {
        Destination<T> settling =
                new Destination<>(Objects.requireNonNull(destination), Objects.requireNonNull(convert));
        return pipe.to(settling).eventually(source::close);
    }

    @Override
    public void close() {
        pipe.close();
        source.pipeClosed();
    }

    private record Destination<T>(WriteStream<T> stream, Function<VertxDelivery, T> convert)
            implements WriteStream<VertxDelivery> {
        @Override
        public Future<Void> write(VertxDelivery message) {
            T item = convert.apply(message);
            Future<Void> written;
            try {
                written = stream.write(item);
            } catch (RuntimeException e) {
                written = Future.failedFuture(e);
            }
            return written.andThen(result -> message.finish(result.cause()));
        }

        @Override
        public Future<Void> end() {
            try {
                return stream.end();
            } catch (RuntimeException closedAlready) {
                return Future.failedFuture(closedAlready);
            }
        }

        @Override
        public boolean writeQueueFull() {
            try {
                return stream.writeQueueFull();
            } catch (IllegalStateException closed) {
                // The preceding write has failed, and its future reports the cause.
                return false;
            }
        }

        @Override
        public Destination<T> setWriteQueueMaxSize(int maxSize) {
            stream.setWriteQueueMaxSize(maxSize);
            return this;
        }

        @Override
        public Destination<T> drainHandler(@Nullable Handler<Void> handler) {
            stream.drainHandler(handler);
            return this;
        }

        @Override
        public Destination<T> exceptionHandler(@Nullable Handler<Throwable> handler) {
            stream.exceptionHandler(handler);
            return this;
        }
    }
}
