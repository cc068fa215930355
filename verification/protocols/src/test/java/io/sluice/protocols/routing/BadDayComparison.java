package io.sluice.protocols.routing;

import java.util.ArrayList;
import java.util.List;

/** Runs one {@link BadDayScript} on both brokers, step by step, up to the first difference. */
final class BadDayComparison implements AutoCloseable {
    private final BadDayScript reference;
    private final BadDayScript script;
    private final List<String> lines = new ArrayList<>();
    private boolean differs;

    interface Step {
        String on(BadDayScript script) throws Exception;
    }

    BadDayComparison(Vhost theirs, Vhost ours, BadDayScript.Kind kind, long seed) {
        this.reference = new BadDayScript(theirs, kind, seed);
        this.script = new BadDayScript(ours, kind, seed);
    }

    void run(int times, Step step) {
        for (int i = 0; i < times && !differs; i++) {
            String expected = attempt(step, reference);
            String actual = attempt(step, script);
            differs |= !actual.equals(expected);
            lines.add(differs ? "RabbitMQ " + expected + "\nSluice   " + actual : expected);
        }
    }

    private String attempt(Step step, BadDayScript one) {
        try {
            return step.on(one);
        } catch (Exception | AssertionError e) {
            differs = true;
            return e.getCause() == null ? e.toString() : e + ": " + e.getCause();
        }
    }

    boolean differs() {
        return differs;
    }

    String transcript() {
        return String.join("\n", lines) + "\n";
    }

    @Override
    public void close() {
        reference.close();
        script.close();
    }
}
