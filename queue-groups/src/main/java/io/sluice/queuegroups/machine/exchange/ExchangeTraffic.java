package io.sluice.queuegroups.machine.exchange;

import io.sluice.queuegroups.api.ExchangeRates;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Counts the messages that pass each exchange of one group, except the default exchange, for the rates that operators
 * see. It keeps the counts of the present window of machine time, and of the window before.
 *
 * <p>The counts are not replicated state: no decision depends on them, and they restart at 0 when the group is read
 * from a snapshot (ADR 0218). The counts of an exchange are removed with it.
 */
public final class ExchangeTraffic {
    private static final long WINDOW_MS = 5_000;

    private final TreeMap<String, Windows> byExchange = new TreeMap<>();

    /** The messages that were confirmed without a route since {@link #takeDropped}. */
    private long droppedCount;

    /** The exchange to which the last of those messages was published. */
    private String droppedExchange = "";

    /** What an exchange did with a message. */
    enum Outcome {
        ROUTED,
        UNROUTABLE,
        /** The message is routed when its delay ends. */
        DELAYED
    }

    /** One exchange on the route of a message, and what it did with the message. */
    record Pass(String exchange, Outcome outcome) {}

    /** The counts of one exchange in one window. */
    private static final class Counts {
        private int received;
        private int routed;
        private int unroutable;
    }

    /** The counts of one exchange in its latest window, which has the given {@code number}, and in the one before. */
    private static final class Windows {
        private long number;
        private Counts present = new Counts();
        private Counts previous = new Counts();

        Counts countsOf(long window) {
            return window == number ? present : window == number - 1 ? previous : new Counts();
        }
    }

    /**
     * Counts messages at each exchange that their search has passed.
     *
     * @param endsDelay whether the search began at a delayed exchange whose delay has ended; that exchange does not
     *     count the messages as received again
     */
    public void count(RouteSearch search, int messages, boolean endsDelay, long nowMs) {
        long window = nowMs / WINDOW_MS;
        boolean arrives = !endsDelay;
        for (Pass pass : search.passes()) {
            Windows windows = byExchange.computeIfAbsent(pass.exchange, any -> new Windows());
            if (windows.number != window) {
                windows.previous = windows.countsOf(window - 1);
                windows.present = new Counts();
                windows.number = window;
            }
            windows.present.received += arrives ? messages : 0;
            windows.present.routed += pass.outcome == Outcome.ROUTED ? messages : 0;
            windows.present.unroutable += pass.outcome == Outcome.UNROUTABLE ? messages : 0;
            arrives = true;
        }
    }

    void countDropped(String exchange, int messages) {
        droppedCount += messages;
        droppedExchange = exchange;
    }

    /** Returns the number of messages that were dropped since the last call. */
    public long takeDropped() {
        long taken = droppedCount;
        droppedCount = 0;
        return taken;
    }

    public String droppedExchange() {
        return droppedExchange;
    }

    void removeExchange(String exchange) {
        byExchange.remove(exchange);
    }

    /**
     * Returns the counts of those of the given exchanges that had messages in the present or the previous window.
     *
     * @param nowMs must not be earlier than machine time; otherwise the latest counts are missing
     */
    public ExchangeRates rates(List<String> exchanges, long nowMs) {
        long window = nowMs / WINDOW_MS;
        List<ExchangeRates.Row> rows = new ArrayList<>();
        for (String exchange : exchanges) {
            Windows windows = byExchange.get(exchange);
            if (windows != null && windows.number >= window - 1) {
                Counts present = windows.countsOf(window);
                Counts before = windows.countsOf(window - 1);
                rows.add(new ExchangeRates.Row(
                        exchange,
                        WINDOW_MS + nowMs % WINDOW_MS,
                        (long) present.received + before.received,
                        (long) present.routed + before.routed,
                        (long) present.unroutable + before.unroutable));
            }
        }
        return new ExchangeRates(rows);
    }
}
