package io.sluice.cli.terminal;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;

/**
 * One line on stderr that says how far long work is.
 *
 * <p>On a terminal it is replaced a few times a second. In a log it would fill pages, so there only what holds the work
 * up is said, once in a while.
 */
public final class ProgressLine {
    private static final long TERMINAL_NS = 200_000_000;
    private static final long LOG_NS = 30_000_000_000L;
    private static final int CAUSE_COUNT = 8;

    private final PrintWriter err;
    private final boolean terminal = StandardOutput.kindOf(Path.of("/dev/fd/2")) == StandardOutput.Kind.TERMINAL;
    private final Deque<String> lastCauses = new ArrayDeque<>();
    private long nextNs = System.nanoTime() + TERMINAL_NS;
    private boolean shown;

    public ProgressLine(PrintWriter err) {
        this.err = err;
    }

    /** @param heldUp whether the text says why the work takes longer than it needs */
    public void update(Supplier<String> text, boolean heldUp) {
        long nowNs = System.nanoTime();
        if (nowNs - nextNs < 0 || !(terminal || heldUp)) {
            return;
        }
        nextNs = nowNs + (terminal ? TERMINAL_NS : LOG_NS);
        if (terminal) {
            err.print("\r\u001b[K" + text.get());
            shown = true;
        } else {
            err.println(text.get());
        }
        err.flush();
    }

    /** A new cause of the delay is said at the next update. Causes that take turns are new only once. */
    public void heldUpBy(String cause) {
        if (!lastCauses.contains(cause)) {
            if (lastCauses.size() == CAUSE_COUNT) {
                lastCauses.removeFirst();
            }
            lastCauses.addLast(cause);
            nextNs = System.nanoTime();
        }
    }

    /** Replaces the line by a last word. */
    public void end(String text) {
        err.println((shown ? "\r\u001b[K" : "") + text);
        err.flush();
    }

    public void erase() {
        err.print(shown ? "\r\u001b[K" : "");
        err.flush();
    }
}
