package io.sluice.tenantmanager.service.change;

import io.sluice.tenantmanager.control.command.ControlCommand.Note;
import io.sluice.tenantmanager.service.permission.Requester;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends audit records to the control log for changes that were made elsewhere, such as a new binding in a data shard.
 *
 * <p><i>Invariants:</i> at most {@link #MAX_IN_FLIGHT} records of one requester are being appended at a time, so a
 * client that binds thousands of queues at once cannot flood the control log. The requester's further changes are
 * merged into one record, which states their number. Safe for any thread.
 */
final class AuditWriter {
    // Log collectors filter by the name that this logger was released with.
    private static final Logger LOG = LoggerFactory.getLogger("io.sluice.tenantmanager.service.AuditNotes");

    private static final int MAX_IN_FLIGHT = 8;

    /**
     * The maximum wait for a record. Data shards keep working while the control log has no leader, so their changes
     * must not wait long for it.
     */
    private static final long WAIT_MS = 1_000;

    private final BiFunction<Note, Requester, Future<?>> log;
    private final Map<Writer, InFlight> inFlight = new HashMap<>();

    private record Writer(String tenant, String who) {}

    private static final class InFlight {
        private int count;
        private int mergedCount;
        private @Nullable Note merged;
    }

    AuditWriter(BiFunction<Note, Requester, Future<?>> log) {
        this.log = log;
    }

    /** Writes the record. The future never fails, because the change has already been made. */
    Future<?> write(Note note, Requester requester) {
        Writer writer = new Writer(note.target().split(":", 2)[0], requester.auditName());
        return begin(writer, note)
                ? send(writer, note, requester)
                        .timeout(WAIT_MS, TimeUnit.MILLISECONDS)
                        .otherwiseEmpty()
                : Future.succeededFuture();
    }

    private Future<?> send(Writer writer, Note note, Requester requester) {
        return log.apply(note, requester).andThen(ended -> {
            if (ended.failed()) {
                LOG.warn(
                        "{} {} is not in the audit log: {}. Only this line records it. If this continues,"
                                + " check that a majority of the nodes runs",
                        note.action(),
                        note.target(),
                        ended.cause().toString());
            }
            Note merged = end(writer);
            if (merged != null) {
                send(writer, merged, requester);
            }
        });
    }

    private synchronized boolean begin(Writer writer, Note note) {
        InFlight own = inFlight.computeIfAbsent(writer, any -> new InFlight());
        if (own.count < MAX_IN_FLIGHT) {
            own.count++;
            return true;
        }
        own.mergedCount++;
        own.merged = own.merged == null ? note : own.merged;
        return false;
    }

    /** Ends one write, and returns the merged record to write next, if any. */
    private synchronized @Nullable Note end(Writer writer) {
        InFlight own = Objects.requireNonNull(inFlight.get(writer));
        Note first = own.merged;
        if (first == null) {
            if (--own.count == 0) {
                inFlight.remove(writer);
            }
            return null;
        }
        String more = own.mergedCount == 1 ? "" : "with " + (own.mergedCount - 1) + " more changes at once; ";
        own.merged = null;
        own.mergedCount = 0;
        return new Note(first.action(), first.target(), more + first.details());
    }
}
