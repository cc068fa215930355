package io.sluice.queuegroups.machine.subscription;

import io.sluice.protocol.KeyFilter;
import io.sluice.protocol.Selector;
import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import io.sluice.queuegroups.machine.store.Run;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/** The leader's search for the messages that a redrive with a selector sends back. */
public final class RedriveScreen {
    final Sieve sieve;
    private final Selector selector;
    private final Backlog backlog;

    /** The messages that the redrive may send. */
    public interface Backlog {
        /** The first runs that end behind the position, in order. */
        Collection<Run> from(long position, int mostCount);
    }

    RedriveScreen(Selector selector, Sieve sieve, Backlog backlog) {
        this.selector = selector;
        this.sieve = sieve;
        this.backlog = backlog;
    }

    /** Whether the leader has yet to answer. */
    public boolean isSearching() {
        return sieve.asks();
    }

    /** Forgets the known matches and asks for further ones. Returns false if all messages were examined. */
    public boolean searchOn() {
        sieve.restart(sieve.cursor());
        sieve.ask(!backlog.from(sieve.cursor(), 1).isEmpty());
        return sieve.asks();
    }

    public boolean hasMatchIn(long start, long end) {
        return sieve.hasMatchIn(start, end);
    }

    /** How many of the run's first messages all match, or all do not. */
    public int alikeCount(Run run) {
        return (int) Math.min(run.count(), sieve.edgeAfter(run.position()) - run.position());
    }

    @Nullable
    ScreenTask task() {
        return sieve.task(KeyFilter.ALL, selector, (from, visitor) -> {
            for (Run run : backlog.from(from, Sieve.MOST_RUNS)) {
                if (!visitor.test(run)) {
                    return;
                }
            }
        });
    }

    /** Writes the selector's text, then what {@link #read} reads. */
    public void write(StateWriter out) {
        out.string(selector.text());
        sieve.write(out);
    }

    public void read(StateReader in) {
        sieve.read(in);
    }
}
