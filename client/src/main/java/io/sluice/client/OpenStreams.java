package io.sluice.client;

import io.sluice.vertxaccess.VertxLifetime;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Tracks the publishers, consumers, addresses and checkers that verticles open on one {@link VertxClient}, and closes
 * them in order. All of these are called <em>streams</em> here. A stream is tracked from the moment at which it is
 * requested, even before it is open.
 *
 * <p>Vert.x runs all close hooks of a verticle at once. This class closes the <em>sources</em>, which are the streams
 * that deliver messages to the application, before the publishers, because the last handlers may still publish. When
 * Vert.x closes, the sources that were opened outside verticles close before the verticles are undeployed, because
 * verticles may be processing their messages. Safe for any thread.
 */
final class OpenStreams {
    enum Kind {
        SOURCE,
        PUBLISHER
    }

    /**
     * The means to close a stream.
     *
     * @param close closes the stream; a second call is harmless
     * @param ended completes when the stream has ended, for whatever reason
     */
    record Closer(Supplier<CompletableFuture<Void>> close, CompletableFuture<Void> ended) {}

    private static final class Entry {
        final VertxLifetime owner;
        final Kind kind;
        final CompletableFuture<Closer> opened = new CompletableFuture<>();
        volatile boolean closing;

        Entry(VertxLifetime owner, Kind kind) {
            this.owner = owner;
            this.kind = kind;
        }

        CompletableFuture<Void> close() {
            closing = true;
            return opened.thenCompose(closer -> closer.close().get()).exceptionally(reportedElsewhere -> null);
        }
    }

    private final Set<Entry> entries = new HashSet<>();
    private boolean sourcesClosed;
    private boolean closed;

    /** Opens a stream that is closed when the caller's verticle is undeployed. */
    <T> CompletableFuture<T> open(
            CallerContext caller, Kind kind, Supplier<CompletableFuture<T>> opening, Function<T, Closer> closer) {
        Entry entry = new Entry(caller.lifetime(), kind);
        Runnable removeHook = add(caller, entry);
        CompletableFuture<T> stream = CompletableFuture.completedFuture(opening).thenCompose(Supplier::get);
        var unused = entry.opened.thenCompose(Closer::ended).whenComplete((ended, failure) -> {
            remove(entry);
            removeHook.run();
        });
        return stream.handle((opened, failure) -> {
            if (failure != null) {
                entry.opened.completeExceptionally(failure);
                throw new CompletionException(CallerContext.cause(failure));
            }
            entry.opened.complete(closer.apply(opened));
            if (entry.closing) {
                throw ClientSession.closed();
            }
            return opened;
        });
    }

    private synchronized Runnable add(CallerContext caller, Entry entry) {
        if (closed || (sourcesClosed && entry.kind == Kind.SOURCE)) {
            throw ClientSession.closed();
        }
        Runnable removeHook = caller.atEnd(
                () -> entry.kind == Kind.SOURCE ? entry.close() : CompletableFuture.completedFuture(null),
                () -> closeWith(entry));
        if (removeHook == null) {
            throw CallerContext.ended();
        }
        entries.add(entry);
        return removeHook;
    }

    private synchronized void remove(Entry entry) {
        entries.remove(entry);
    }

    private CompletableFuture<Void> closeWith(Entry entry) {
        return entry.kind == Kind.SOURCE
                ? entry.close()
                : close(other -> other.kind == Kind.SOURCE && other.owner.equals(entry.owner))
                        .thenCompose(done -> entry.close());
    }

    /** Closes all streams, and refuses new ones. Never fails. */
    CompletableFuture<Void> close() {
        synchronized (this) {
            closed = true;
        }
        return closeSources().thenCompose(done -> close(entry -> true));
    }

    /** Closes all sources, whoever opened them, and refuses new ones. Never fails. */
    CompletableFuture<Void> closeSources() {
        synchronized (this) {
            sourcesClosed = true;
        }
        return close(entry -> entry.kind == Kind.SOURCE);
    }

    private CompletableFuture<Void> close(Predicate<Entry> which) {
        List<Entry> chosen;
        synchronized (this) {
            chosen = entries.stream().filter(which).toList();
        }
        return CompletableFuture.allOf(chosen.stream().map(Entry::close).toArray(CompletableFuture<?>[]::new));
    }
}
