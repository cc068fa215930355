package io.sluice.queuegroups.machine.exchange;

import io.sluice.queuegroups.api.ExchangeRates;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Counts the messages that pass the exchanges of one group, in the present window of machine time and the one before.
 *
 * <p>Not part of the state: nothing depends on it, and it begins anew after a restore. An exchange has one entry.
 */
public final class ExchangeTraffic {
    private static final long WINDOW_MS = 5_000;

    private final TreeMap<String, Windows> byExchange = new TreeMap<>();

    /** What an exchange did with a message. */
    enum Outcome {
        ROUTED,
        UNROUTABLE,
        /** It is routed when its delay ends. */
        DELAYED
    }

    /** One exchange on the way of a message. */
    record Pass(String exchange, Outcome outcome) {}

    private static final class Counts {
        private int in;
        private int routed;
        private int unroutable;
    }

    private static final class Windows {
        private long number;
        private Counts present = new Counts();
        private Counts before = new Counts();

        Counts in(long window) {
            return window == number ? present : window == number - 1 ? before : new Counts();
        }
    }

    /** @param endsDelay whether the first exchange has counted the arrival of these messages before */
    public void count(RouteSearch search, int messages, boolean endsDelay, long nowMs) {
        long window = nowMs / WINDOW_MS;
        boolean arrives = !endsDelay;
        for (Pass pass : search.passes()) {
            Windows windows = byExchange.computeIfAbsent(pass.exchange, any -> new Windows());
            if (windows.number != window) {
                windows.before = windows.in(window - 1);
                windows.present = new Counts();
                windows.number = window;
            }
            windows.present.in += arrives ? messages : 0;
            windows.present.routed += pass.outcome == Outcome.ROUTED ? messages : 0;
            windows.present.unroutable += pass.outcome == Outcome.UNROUTABLE ? messages : 0;
            arrives = true;
        }
    }

    void removed(String exchange) {
        byExchange.remove(exchange);
    }

    /** @param nowMs not before the machine's time */
    public ExchangeRates rates(List<String> exchanges, long nowMs) {
        long window = nowMs / WINDOW_MS;
        List<ExchangeRates.Row> rows = new ArrayList<>();
        for (String exchange : exchanges) {
            Windows windows = byExchange.get(exchange);
            if (windows != null && windows.number >= window - 1) {
                Counts present = windows.in(window);
                Counts before = windows.in(window - 1);
                rows.add(new ExchangeRates.Row(
                        exchange,
                        WINDOW_MS + nowMs % WINDOW_MS,
                        (long) present.in + before.in,
                        (long) present.routed + before.routed,
                        (long) present.unroutable + before.unroutable));
            }
        }
        return new ExchangeRates(rows);
    }
}
