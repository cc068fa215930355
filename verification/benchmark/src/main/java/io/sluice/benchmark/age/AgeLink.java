package io.sluice.benchmark.age;

import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client of {@link AgeBench} that comes and goes, and connects again when it was cut off. Safe for any thread. */
final class AgeLink<T extends AutoCloseable> {
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(2);

    private final Opener<T> opener;
    private final Consumer<Throwable> failed;
    private final AtomicBoolean changing = new AtomicBoolean();
    private volatile @Nullable T open;
    private volatile AtomicBoolean outdated = new AtomicBoolean();
    private volatile long failedNs = System.nanoTime() - RETRY_NS;

    interface Opener<T> {
        /** @param lost to be run if the connection ends by itself */
        T open(Runnable lost) throws Exception;
    }

    interface Use<T> {
        void use(T client) throws Exception;
    }

    /** @param failed told of each connection that could not be opened */
    AgeLink(Opener<T> opener, Consumer<Throwable> failed) {
        this.opener = opener;
        this.failed = failed;
    }

    boolean isOpen() {
        return open != null;
    }

    /** Does nothing while it is not connected. The client is not closed meanwhile. */
    synchronized void use(Use<T> use) {
        T client = open;
        try {
            if (client != null) {
                use.use(client);
            }
        } catch (Exception e) {
            failed.accept(e);
            replace();
        }
    }

    /** The next {@link #keep} closes the connection, and opens another. */
    void replace() {
        outdated.set(true);
    }

    /** Opens or closes the connection on another thread. */
    void keep(boolean wanted, Executor threads) {
        boolean isRight = wanted ? open != null && !outdated.get() : open == null;
        if (!isRight && System.nanoTime() - failedNs >= RETRY_NS && changing.compareAndSet(false, true)) {
            threads.execute(() -> change(wanted));
        }
    }

    private void change(boolean wanted) {
        close();
        try {
            if (wanted) {
                AtomicBoolean own = new AtomicBoolean();
                outdated = own;
                open = opener.open(() -> own.set(true));
            }
        } catch (Exception e) {
            failedNs = System.nanoTime();
            failed.accept(e);
        } finally {
            changing.set(false);
        }
    }

    private void close() {
        T client;
        synchronized (this) {
            client = open;
            open = null;
        }
        try {
            if (client != null) {
                client.close();
            }
        } catch (Exception alreadyCutOff) {
            // What it had not confirmed does not count.
        }
    }
}
