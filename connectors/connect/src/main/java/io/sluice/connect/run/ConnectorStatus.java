package io.sluice.connect.run;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientState;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** State and counts of one connector. Logs each change of the state. Safe for any thread. */
public final class ConnectorStatus implements ClientListener {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorStatus.class);

    private final String name;
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong deadLetters = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private Phase phase = Phase.STARTING;
    private String detail = "";
    private boolean reconnecting;
    private String logged = "";
    private long reportedCount;

    /** Waiting passes by itself; failing needs a person. */
    public enum Phase {
        STARTING,
        ACTIVE,
        STANDBY,
        WAITING,
        FAILING;

        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        public boolean isHealthy() {
            return this == ACTIVE || this == STANDBY;
        }
    }

    ConnectorStatus(String name) {
        this.name = name;
    }

    /** The connector has copied so many messages, or has found that there are none. */
    public void copied(int count) {
        messages.addAndGet(count);
        enter(Phase.ACTIVE, "");
    }

    public void deadLettered() {
        deadLetters.incrementAndGet();
    }

    void failed(Phase next, String reason) {
        failures.incrementAndGet();
        enter(next, reason);
    }

    synchronized void enter(Phase next, String reason) {
        phase = next;
        detail = reason;
        logChange();
    }

    @Override
    public synchronized void onStateChange(ClientState state) {
        reconnecting = state == ClientState.RECONNECTING;
        logChange();
    }

    private void logChange() {
        String line = toString();
        if (!line.equals(logged)) {
            logged = line;
            (phase() == Phase.WAITING || phase() == Phase.FAILING ? LOG.atWarn() : LOG.atInfo()).log(line);
        }
    }

    /** Logs the counts if they have changed. */
    public synchronized void report() {
        long count = messageCount() + deadLetterCount();
        if (count != reportedCount) {
            LOG.info("{}: {} messages copied, {} dead letters", name, messageCount(), deadLetterCount());
            reportedCount = count;
        }
    }

    public String name() {
        return name;
    }

    public synchronized Phase phase() {
        return reconnecting ? Phase.WAITING : phase;
    }

    public long messageCount() {
        return messages.get();
    }

    public long deadLetterCount() {
        return deadLetters.get();
    }

    public long failureCount() {
        return failures.get();
    }

    @Override
    public synchronized String toString() {
        String reason = reconnecting ? "Sluice: the connection is lost" : detail;
        return name + ": " + phase().label() + (reason.isEmpty() ? "" : ": " + reason);
    }
}
