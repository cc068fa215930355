package io.sluice.connect.run;

import io.sluice.client.ClientOptions;
import io.sluice.client.ClientState;
import io.sluice.client.Consumer;
import io.sluice.client.Delivery;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.connect.run.ConnectorStatus.Phase;
import io.sluice.protocol.ErrorCode;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one connector on a thread of its own. It stands by until it has the lease, and starts over after any failure.
 * The lease only chooses the instance: safety rests on the connector's fences, such as those of {@link Tenure}.
 */
public final class ConnectorRunner implements AutoCloseable {
    private static final long MIN_PAUSE_MS = 250;
    private static final long MAX_PAUSE_MS = 5_000;
    private static final long STANDBY_MS = 1_000;
    private static final long STOP_WAIT_MS = 10_000;

    /** The server gives a frozen instance up after two and a half of these, and its grace period. */
    public static final int HEARTBEAT_MS = 3_000;

    private final Connector connector;
    private final Supplier<ClientOptions.Builder> sluice;
    private final ConnectorStatus status;
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final Thread thread;

    public ConnectorRunner(Connector connector, Supplier<ClientOptions.Builder> sluice) {
        this.connector = connector;
        this.sluice = sluice;
        this.status = new ConnectorStatus(connector.name());
        this.thread = new Thread(this::loop, "connector-" + connector.name());
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler(
                (dead, error) -> status.failed(Phase.FAILING, "restart the process: " + connector.describe(error)));
    }

    public Connector connector() {
        return connector;
    }

    public ConnectorStatus status() {
        return status;
    }

    /** Tries the settings once, and returns the first problem, or null. */
    public @Nullable String check() {
        return check(List.of(connector));
    }

    /** @param together all connectors of its file, which share quotas and slots */
    public @Nullable String check(List<Connector> together) {
        List<SluiceClient> others = new ArrayList<>();
        try (SluiceClient client = SluiceClient.connect(sluice.get().build())) {
            // The first one tries the quota of connections for all.
            while (together.indexOf(connector) == 0 && others.size() < together.size() - 1) {
                others.add(SluiceClient.connect(sluice.get().build()));
            }
            QueueProbes.requirePositions(client, connector.positions());
            connector.check(client, together);
            return null;
        } catch (SQLException | RuntimeException e) {
            return connector.describe(e);
        } finally {
            others.forEach(SluiceClient::close);
        }
    }

    public void start() {
        thread.start();
    }

    private void loop() {
        long pauseMs = 0;
        while (pause(pauseMs)) {
            long copiedBefore = status.messageCount();
            ClientOptions options = sluice.get()
                    .name("connect-" + connector.name())
                    .heartbeatMs(HEARTBEAT_MS)
                    .backoffMs(50, 1_000)
                    .listener(status)
                    .build();
            try (SluiceClient client = SluiceClient.connect(options)) {
                status.onStateChange(ClientState.CONNECTED);
                attempt(client);
            } catch (RuntimeException e) {
                report(e);
            }
            pauseMs = status.messageCount() > copiedBefore
                    ? MIN_PAUSE_MS
                    : Math.min(MAX_PAUSE_MS, 2 * pauseMs + MIN_PAUSE_MS);
        }
    }

    /** Reports a failure at once, since closing a client whose node is away takes long. */
    private void attempt(SluiceClient client) {
        try {
            QueueProbes.requirePositions(client, connector.positions());
            Consumer lease = awaitLease(client);
            if (lease != null) {
                CompletableFuture<Void> leaseLost = lease.ended();
                connector.run(client, status, () -> stopping.getCount() > 0 && !leaseLost.isDone());
            }
        } catch (Exception e) {
            report(e);
        }
    }

    private @Nullable Consumer awaitLease(SluiceClient client) {
        do {
            try {
                return client.consumer(
                        connector.positions(),
                        QueueProbes.idle(connector.name()).withExclusive(true),
                        Delivery::ack);
            } catch (SluiceException e) {
                if (e.code() != ErrorCode.ALREADY_EXISTS) {
                    throw e;
                }
                status.enter(Phase.STANDBY, "another instance is active");
            }
        } while (pause(STANDBY_MS));
        return null;
    }

    private void report(Exception failure) {
        if (stopping.getCount() > 0) {
            status.failed(phaseAfter(failure), connector.describe(failure));
        }
    }

    /** Returns whether the failure passes by itself, or needs a person. */
    public static Phase phaseAfter(Throwable failure) {
        return passes(failure) ? Phase.WAITING : Phase.FAILING;
    }

    private static boolean passes(Throwable failure) {
        if (failure instanceof SluiceException refusal) {
            return refusal.code().retryable()
                    || refusal.code() == ErrorCode.CONFLICT
                    || refusal.code() == ErrorCode.ALREADY_EXISTS;
        }
        // Connection, rollback, resources, object in use or locked, shutdown, killed session, and H2's locked file.
        return (failure instanceof SQLException sql
                        && String.valueOf(sql.getSQLState()).matches("(08|40|53|57|70).*|55006|55P03|90020"))
                || (failure.getCause() != null && passes(failure.getCause()));
    }

    /** Returns whether to go on. */
    private boolean pause(long ms) {
        try {
            return !stopping.await(ms, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Asks it to stop after the current batch. */
    public void stop() {
        stopping.countDown();
    }

    /** Stops, and waits a while until the lease is handed back. */
    @Override
    public void close() {
        stop();
        try {
            thread.join(STOP_WAIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
