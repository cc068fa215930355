package io.sluice.queuegroups.machine.move;

import io.sluice.queuegroups.machine.store.LocationRewriter;
import io.sluice.queuegroups.machine.store.Run;
import io.sluice.queuegroups.machine.store.RunFinder;
import io.sluice.queuegroups.machine.store.TenantLedger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the runs of an incoming group when it is adopted, so that they refer to the copies of its messages in this
 * shard's log.
 */
final class CopiedRunRewriter implements LocationRewriter {
    private final RunFinder copies;
    private final TenantLedger ledger;
    private boolean complete = true;

    /**
     * Creates a rewriter.
     *
     * @param copies finds a copy by the location of its original in the source shard's log
     * @param ledger the ledger of the group's tenant, which still pins the runs at their original locations
     */
    CopiedRunRewriter(RunFinder copies, TenantLedger ledger) {
        this.copies = copies;
        this.ledger = ledger;
    }

    /**
     * Replaces the run by one or more runs of copies, and moves the pins to them. From the first message without a copy
     * on, the run keeps its location, and {@link #isComplete} becomes false.
     */
    @Override
    public void rewrite(Run run, Consumer<Run> replacement) {
        Run original = run.withFailureRelocated(this);
        Run rest = original;
        while (rest != null) {
            Run copy = copies.at(rest.location());
            if (copy == null || copy.position() > rest.location()) {
                complete = false;
                ledger.acquire(rest);
                replacement.accept(rest);
                break;
            }
            int before = (int) (rest.location() - copy.position());
            int count = Math.min(rest.count(), copy.count() - before);
            Run rewritten = rest.first(count).storedAt(copy.index(), copy.ordinal() + before);
            ledger.acquire(rewritten);
            replacement.accept(rewritten);
            rest = count < rest.count() ? rest.after(count) : null;
        }
        ledger.release(original);
    }

    /** Returns the run at its new location if one run of copies covers all of it; otherwise null. Changes no pins. */
    @Override
    public @Nullable Run relocatedWhole(Run run) {
        Run copy = copies.at(run.location());
        return copy == null || copy.position() > run.location() || copy.endPosition() < run.location() + run.count()
                ? null
                : run.storedAt(copy.index(), copy.ordinal() + (int) (run.location() - copy.position()));
    }

    /**
     * Returns the page unchanged. Its location was rewritten while the state was read, since reading may need the page.
     */
    @Override
    public Run relocatedPage(Run page) {
        return page;
    }

    /** Whether a copy was found for every message. A run without a copy was left unchanged. */
    boolean isComplete() {
        return complete;
    }
}
