package io.sluice.format0.migrate;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Prints a line for each step, and one every two seconds within a step. <em>Confined to:</em> one thread. */
public final class Progress {
    private static final long PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    private final Consumer<String> out;
    private long lastNs = System.nanoTime();

    public Progress(Consumer<String> out) {
        this.out = out;
    }

    public void step(String line) {
        out.accept(line);
        lastNs = System.nanoTime();
    }

    /** Says how far the step is, unless the last line is recent. */
    public void now(Supplier<String> line) {
        if (System.nanoTime() - lastNs >= PAUSE_NS) {
            step(line.get());
        }
    }
}
