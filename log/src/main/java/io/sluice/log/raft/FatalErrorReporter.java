package io.sluice.log.raft;

import io.sluice.log.api.FatalLogError;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the first fatal failure of a log to the node, and stores it as the cause of later errors.
 *
 * <p>While the log is being opened, the failure is only stored, and the caller of {@code open} receives it as an
 * exception.
 */
final class FatalErrorReporter {
    private static final Logger LOG = LoggerFactory.getLogger(FatalErrorReporter.class);

    private final String log;
    private final FatalLogError listener;
    private volatile boolean opened;
    private final AtomicReference<@Nullable Throwable> cause = new AtomicReference<>();

    FatalErrorReporter(String log, FatalLogError listener) {
        this.log = log;
        this.listener = listener;
    }

    void report(Throwable failure) {
        if (cause.compareAndSet(null, failure)) {
            if (opened) {
                notifyListener(failure);
            }
        }
    }

    private void notifyListener(Throwable failure) {
        LOG.error(
                "log {} cannot continue: {}. The node exits: remove this cause, and start the node again",
                log,
                failure.getMessage(),
                failure);
        listener.onFatal(log, failure);
    }

    /** Marks the log as open, so that later failures go to the listener. Throws an earlier failure. */
    void opened() throws IOException {
        opened = true;
        Throwable failure = cause.get();
        if (failure != null) {
            throw asIo(failure);
        }
    }

    /** Returns the exception to throw for a log that could not be opened. */
    IOException openFailure() {
        Throwable failure = cause.get();
        return failure == null
                ? new IOException("log " + log + " could not be opened; see the log above")
                : asIo(failure);
    }

    private IOException asIo(Throwable failure) {
        return failure instanceof IOException io ? io : new IOException("log " + log + ": " + failure, failure);
    }

    @Nullable
    Throwable cause() {
        return cause.get();
    }
}
