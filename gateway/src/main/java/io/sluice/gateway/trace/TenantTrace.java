package io.sluice.gateway.trace;

import io.sluice.gateway.spi.SpanSink;
import io.sluice.protocol.MessageFormat;
import io.sluice.tenantmanager.spi.TraceStep;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ObjIntConsumer;

/** Chooses the messages of one tenant that this node follows, and passes their steps on. Safe for any thread. */
final class TenantTrace {
    /** The rate at which one tenant's traces may read log entries. Above it, dead letters and drops are sampled. */
    private static final int READS_PER_SECOND = 20;

    private static final long UNKNOWN = -1;

    /** Whether the history lacks an event. */
    volatile boolean skipped;

    volatile boolean deleted;

    private final MessageTracer node;
    private final long tenantId;
    private final String name;
    private final SampleBudget events;
    private final SampleBudget spans;
    private final SampleBudget reads;
    private final AtomicInteger openCount = new AtomicInteger();

    TenantTrace(MessageTracer node, long tenantId, String name) {
        this.node = node;
        this.tenantId = tenantId;
        this.name = name;
        this.events = new SampleBudget(node.settings.eventsPerSecond(), node.time);
        this.spans = new SampleBudget(node.settings.spansPerSecond(), node.time);
        this.reads = new SampleBudget(READS_PER_SECOND, node.time);
    }

    /**
     * Samples validated messages. Each chosen one is charged for this many events and spans.
     *
     * @param chosen receives the mark and the index of each chosen message
     */
    void sample(ByteBuffer messages, int eventCount, int spanCount, ObjIntConsumer<MessageMark> chosen) {
        long eventsBelow = UNKNOWN;
        long spansBelow = 0;
        for (int at = messages.position(), index = 0;
                at < messages.limit();
                at += MessageFormat.sizeBytes(messages, at), index++) {
            if (!MessageMark.mayBeNamed(messages, at)) {
                continue;
            }
            if (eventsBelow == UNKNOWN) {
                eventsBelow = node.settings.eventsPerTenant() == 0 ? 0 : events.threshold();
                spansBelow = node.spans == null ? 0 : spans.threshold();
            }
            long context = spansBelow == 0 ? 0 : MessageMark.contextHash(messages, at);
            boolean exported = context != 0 && SampleBudget.rank(context) < spansBelow;
            boolean recorded = noted(SampleBudget.rank(MessageFormat.bodyCrc(messages, at)) < eventsBelow);
            MessageMark mark = recorded || exported ? MessageMark.of(messages, at) : null;
            if (mark != null) {
                eventsBelow = UNKNOWN;
                recorded = recorded && pay(eventCount);
                exported = exported && mark.exported() && spans.take(spanCount);
                if (recorded || exported) {
                    chosen.accept(mark.sampled(recorded, exported), index);
                }
            }
        }
    }

    /** Charges a step that a client can repeat, and that was therefore not charged in advance. */
    MessageMark payAgain(MessageMark mark) {
        return mark.sampled(mark.recorded() && pay(1), mark.exported() && spans.take(1));
    }

    private boolean pay(int eventCount) {
        // A tenant without tokens must not use up those of the node.
        return noted(events.has(eventCount) && events.take(node.charge(eventCount)));
    }

    private boolean noted(boolean admitted) {
        if (!admitted && !skipped) {
            skipped = true;
        }
        return admitted;
    }

    boolean mayRead() {
        return noted(reads.take(1) && node.reads.take(1));
    }

    /** Reserves capacity for a step that waits for its outcome. A tenant may have as many as are still free. */
    boolean reserve() {
        if (!noted(openCount.get() < node.freeCount.get())) {
            return false;
        }
        release(-1);
        return true;
    }

    void release(int count) {
        openCount.addAndGet(-count);
        node.freeCount.addAndGet(count);
    }

    void event(MessageMark mark, TraceStep step, long timeUs) {
        if (mark.recorded() && !deleted) {
            node.history.add(tenantId, new TraceHistory.Entry(timeUs, mark, step));
        }
    }

    void span(MessageMark mark, TraceStep step, String operation, long startUs, long endUs) {
        if (mark.exported() && node.spans != null) {
            node.spans.add(new SpanSink.MessageSpan(
                    mark.traceId(), mark.parentId(), operation, Math.min(startUs, endUs), endUs, name, step));
        }
    }
}
