package io.sluice.connect.run;

import io.sluice.client.ClientListener;
import io.sluice.client.ClientState;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** State and counts of one connector. Logs each change of the state. Safe for any thread. */
public final class ConnectorStatus implements ClientListener {
    private static final Logger LOG = LoggerFactory.getLogger(ConnectorStatus.class);

    private static final int MAX_WARNINGS = 20;
    private static final long SHOWN_LAG_SECONDS = 10;

    private final String name;
    private final AtomicLong messages = new AtomicLong();
    private final AtomicLong deadLetters = new AtomicLong();
    private final AtomicLong failures = new AtomicLong();
    private Phase phase = Phase.STARTING;
    private String detail = "";
    private boolean reconnecting;
    private String logged = "";
    private String summarized = "";
    private long reportedCount;
    private final Set<String> warnings = new LinkedHashSet<>();
    private Map<String, String> paused = Map.of();
    private Map<String, StreamState> streams = Map.of();
    private volatile long setAsideCount;
    private volatile long behindSinceMs;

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

    /**
     * One stream of a mirror.
     *
     * @param reason cause and remedy if it waits or fails, which quote no message; otherwise empty
     * @param lagCount the offsets that are not copied yet
     * @param behindSinceMs as in {@link #behindSince}
     */
    public record StreamState(Phase phase, String reason, long lagCount, long behindSinceMs) {}

    ConnectorStatus(String name) {
        this.name = name;
    }

    /** The connector has copied so many messages, or has found that there are none. */
    public void copied(int count) {
        messages.addAndGet(count);
        enter(Phase.ACTIVE, "");
    }

    /** One stream of a mirror has copied so many messages, which says nothing about the state of the others. */
    public void countCopied(int count) {
        messages.addAndGet(count);
    }

    /** An attempt of one stream of a mirror has failed. */
    public void countFailure() {
        failures.incrementAndGet();
    }

    /** @param states by {@code group/queue} at the source; the caller must not change the map afterwards */
    public synchronized void streams(Map<String, StreamState> states) {
        streams = states;
    }

    /** An instance that stands by does not know them. */
    public synchronized Map<String, StreamState> streams() {
        return phase == Phase.STANDBY ? Map.of() : streams;
    }

    /** From now on the lag grows, even if there was none: the connector cannot see its input. */
    public synchronized void inputLost() {
        if (behindSinceMs == 0) {
            behindSinceMs = System.currentTimeMillis();
        }
    }

    /** The oldest input that is not copied yet dates from this time; 0 if there is none. */
    public void behindSince(long epochMs) {
        behindSinceMs = epochMs;
    }

    public long behindSinceMs() {
        return behindSinceMs;
    }

    public long lagSeconds() {
        long sinceMs = behindSinceMs;
        return sinceMs == 0 || phase() == Phase.STANDBY ? 0 : Math.max(0, System.currentTimeMillis() - sinceMs) / 1_000;
    }

    /** The connector has made so many dead letters, in all its runs. */
    public void setAside(long count) {
        setAsideCount = count;
    }

    public long setAsideCount() {
        return setAsideCount;
    }

    /** Notes until the process ends why a copy may differ. @param warning quotes no row, since /health shows it */
    public synchronized void warn(String warning) {
        if (warnings.size() < MAX_WARNINGS && warnings.add(warning)) {
            LOG.warn("{}: {}", name, warning);
        }
    }

    /** The cause of a warning is gone, and has left no difference. */
    public synchronized void withdraw(String warning) {
        warnings.remove(warning);
    }

    /** A capture goes on without these tables. @param tables cause and remedy of each, which quote no row */
    public synchronized void pause(Map<String, String> tables) {
        paused.keySet().stream()
                .filter(table -> !tables.containsKey(table))
                .forEach(table -> LOG.info("{}: {} is no longer paused", name, table));
        tables.forEach((table, reason) -> {
            if (!reason.equals(paused.get(table))) {
                LOG.warn("{}: {} is paused: {}", name, table, reason);
            }
        });
        paused = Collections.unmodifiableMap(new LinkedHashMap<>(tables));
    }

    /** Cause and remedy by table. An instance that stands by does not know them. */
    public synchronized Map<String, String> pausedTables() {
        return phase == Phase.STANDBY ? Map.of() : paused;
    }

    public synchronized long warningCount() {
        return warnings.size();
    }

    /** The state with dead letters, lag, warnings and paused tables, but without its reason, which may quote rows. */
    public synchronized String summary() {
        StringJoiner notes = new StringJoiner("; ", ": ", "").setEmptyValue("");
        if (setAsideCount > 0) {
            notes.add(setAsideCount + (setAsideCount == 1 ? " dead letter" : " dead letters"));
        }
        if (lagSeconds() >= SHOWN_LAG_SECONDS) {
            notes.add(lagSeconds() + " s behind");
        }
        warnings.forEach(notes::add);
        Map<String, String> tables = pausedTables();
        tables.entrySet().stream()
                .limit(MAX_WARNINGS)
                .forEach(table -> notes.add(table.getKey() + " is paused: " + table.getValue()));
        if (tables.size() > MAX_WARNINGS) {
            notes.add((tables.size() - MAX_WARNINGS) + " more tables are paused");
        }
        streams().entrySet().stream()
                .filter(stream -> stream.getValue().phase() == Phase.FAILING)
                .limit(MAX_WARNINGS)
                .forEach(stream -> notes.add(
                        stream.getKey() + " is stopped: " + stream.getValue().reason()));
        return name + ": " + phase().label() + notes;
    }

    public void deadLettered() {
        deadLetters.incrementAndGet();
    }

    public void failed(Phase next, String reason) {
        failures.incrementAndGet();
        enter(next, reason);
    }

    public synchronized void enter(Phase next, String reason) {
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
            summarized = line;
            (phase() == Phase.WAITING || phase() == Phase.FAILING ? LOG.atWarn() : LOG.atInfo()).log(line);
        }
    }

    /** Logs the counts and the summary if they have changed. */
    public synchronized void report() {
        long count = messageCount() + deadLetterCount();
        if (count != reportedCount) {
            LOG.info("{}: {} messages copied, {} dead letters", name, messageCount(), deadLetterCount());
            reportedCount = count;
        }
        if (phase() == Phase.ACTIVE && !summary().equals(summarized)) {
            summarized = summary();
            (summarized.equals(toString()) ? LOG.atInfo() : LOG.atWarn()).log(summarized);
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
