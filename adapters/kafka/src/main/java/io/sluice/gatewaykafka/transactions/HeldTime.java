package io.sluice.gatewaykafka.transactions;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.Timers;
import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.protocol.FormatFeature;
import io.sluice.queuegroups.api.transaction.TransactionStep;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reports to each queue group for how long one event loop has held its clients, so that this time does not count for
 * the timeouts of its transactions (docs/adr/0241).
 *
 * <p><em>Invariants:</em> a group has at most one report in flight, however many of its clients wait. <em>Confined
 * to:</em> the event loop.
 */
public final class HeldTime {
    private static final int REPORT_MS = 250;

    /** The pause between reports to a group that has no transactional ids, or that refuses the reports. */
    private static final long QUIET_NS = TimeUnit.SECONDS.toNanos(5);

    private final Timers timers;
    private final Map<Key, Reporter> reporters = new HashMap<>();

    /**
     * Identifies a queue group. It is comparable, so that lookups stay fast even if a tenant chooses names with equal
     * hashes.
     */
    private record Key(long tenantId, String group) implements Comparable<Key> {
        @Override
        public int compareTo(Key other) {
            return tenantId == other.tenantId ? group.compareTo(other.group) : Long.compare(tenantId, other.tenantId);
        }
    }

    public HeldTime(Timers timers) {
        this.timers = timers;
    }

    /** See {@link KafkaClient#heldBack}. */
    public void add(KafkaClient client, long fromNs, long untilNs) {
        if (!client.clusterHas(FormatFeature.TRANSACTION_EXTENSIONS)) {
            return;
        }
        Key key = new Key(client.principal().tenantId(), client.group());
        Reporter known = reporters.get(key);
        Reporter reporter = known == null ? new Reporter(key, client, fromNs) : known;
        reporter.add(client, fromNs, untilNs);
        if (known == null) {
            reporters.put(key, reporter);
            timers.after(0, reporter::report);
        }
    }

    /** Ends the pause between the reports to the client's group, because the client has a transaction. */
    public void endQuiet(KafkaClient client) {
        Reporter reporter = reporters.get(new Key(client.principal().tenantId(), client.group()));
        if (reporter != null) {
            reporter.quietUntilNs = timers.nowNs();
        }
    }

    /** Sends the reports to one group while its clients wait, through the session of the client that was held last. */
    private final class Reporter {
        private final Key key;
        private KafkaClient latest;
        private KafkaClient asking;

        /** The held time in the report that is in flight, or 0 if none is. */
        private long askedNs;

        private long countedUntilNs;
        private long unreportedNs;
        private long quietUntilNs;

        Reporter(Key key, KafkaClient first, long fromNs) {
            this.key = key;
            this.latest = first;
            this.asking = first;
            this.countedUntilNs = fromNs;
            this.quietUntilNs = timers.nowNs();
        }

        void add(KafkaClient client, long fromNs, long untilNs) {
            latest = client;
            if (untilNs - countedUntilNs > 0) {
                unreportedNs += Math.min(untilNs - fromNs, untilNs - countedUntilNs);
                countedUntilNs = untilNs;
            }
        }

        void report() {
            long nowNs = timers.nowNs();
            // An ended session delivers no response, so its report is sent again.
            if (asking.gateway().hasEnded()) {
                unreportedNs += askedNs;
                askedNs = 0;
            }
            boolean mayAsk = nowNs - quietUntilNs >= 0 && askedNs == 0;
            int heldMs = (int) Math.min(TimeUnit.NANOSECONDS.toMillis(unreportedNs), TransactionStep.MAX_EXTENSION_MS);
            if (mayAsk && heldMs > 0 && !latest.gateway().hasEnded()) {
                send(heldMs);
            } else if (mayAsk && nowNs - countedUntilNs >= 0) {
                reporters.remove(key);
                return;
            }
            timers.after(REPORT_MS, this::report);
        }

        private void send(int heldMs) {
            unreportedNs = 0;
            askedNs = TimeUnit.MILLISECONDS.toNanos(heldMs);
            asking = latest;
            asking.gateway()
                    .requests
                    .askOnce(session -> session.transact(key.group, TransactionStep.extend(heldMs)))
                    .onComplete(response -> {
                        if (response.cause() instanceof Refusal refusal && refusal.code.retryable()) {
                            unreportedNs += askedNs;
                        } else if (response.failed() || response.result().number() == 0) {
                            quietUntilNs = timers.nowNs() + QUIET_NS;
                        }
                        askedNs = 0;
                    });
        }
    }
}
