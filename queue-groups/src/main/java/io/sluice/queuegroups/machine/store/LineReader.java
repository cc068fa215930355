package io.sluice.queuegroups.machine.store;

import io.sluice.queuegroups.machine.state.StateReader;
import io.sluice.queuegroups.machine.state.StateWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A place in a {@link Line}.
 *
 * <p><em>Invariants:</em> from where it begins, it gets each message once and in order, or counts it as missed.
 */
public final class LineReader implements UnreadMessages {
    private final Line line;
    private final LineCursor cursor;
    private final Consumer<Run> taker;
    /** Delayed messages that are older were published before it began. */
    private long sinceMs;

    private long position;
    /** Of the line's messages, those that it has read or missed. */
    private long passed;

    private long missed;

    private LineReader(Line line, long sinceMs, long position, long passed, Consumer<Run> taker) {
        this.line = line;
        this.cursor = new LineCursor(line);
        this.taker = taker;
        this.sinceMs = sinceMs;
        this.position = position;
        this.passed = passed;
        line.enter(position);
    }

    /** Reads what becomes stable from now on. @param taker holds each run that is taken */
    public LineReader(Line line, long nowMs, Consumer<Run> taker) {
        this(line, nowMs, line.end(), line.added(), taker);
        if (line.stable().end() < line.end()) {
            seek(line.stable().end());
        }
    }

    public long position() {
        return position;
    }

    @Override
    public @Nullable Run peek() {
        if (position < line.front()) {
            catchUp();
        }
        Run run = nextStable();
        while (run != null && run.publishedMs() < sinceMs) {
            pass(run);
            run = nextStable();
        }
        return run == null || run.position() >= position ? run : run.part(read(run), run.count() - read(run));
    }

    /** It may begin before the reader's place. Leaves no trace in the state. */
    private @Nullable Run nextStable() {
        long place = Math.max(position, line.front());
        return place < line.unstableFrom ? line.stable().of(cursor.at(place)) : null;
    }

    @Override
    public boolean isEmpty() {
        return messages() == 0 || line.unstableFrom < line.end() && nextStable() == null;
    }

    /** Counts what was dropped before it as missed. */
    void catchUp() {
        missed = missed();
        passed = position < line.front() ? line.released() : Math.max(passed, line.released());
        move(Math.max(position, line.front()));
    }

    /** After messages were added before or behind its place. */
    void recount() {
        passed = line.added() - line.countFrom(position);
    }

    public long sinceMs() {
        return sinceMs;
    }

    /** The messages that it has not read, which the caller must release. It must {@link #leave} next. */
    public RunDeque takeUnread() {
        return line.takeUnread(position);
    }

    /** A new one continues a reader that has left. */
    public void resume(long place, long formerSinceMs, long formerMissed) {
        seek(place);
        sinceMs = formerSinceMs;
        missed = formerMissed;
    }

    private int read(Run run) {
        return (int) Math.max(0, position - run.position());
    }

    @Override
    public Run take(int n) {
        Run first = peek();
        Run run = cursor.at(position);
        if (first == null || run == null) {
            throw new IllegalStateException("nothing to take");
        }
        Run taken = run.part(read(run), Math.min(n, first.count()));
        taker.accept(taken);
        pass(taken);
        return taken;
    }

    /** Passes over the start of what {@link #peek} returned. */
    public void skip(Run run) {
        pass(run);
    }

    /** See {@link Line#visit}. Leaves no trace in the state. */
    public void lookAhead(long from, Predicate<Run> visitor) {
        line.stable().visit(from, visitor);
    }

    private void pass(Run run) {
        passed += run.endPosition() - Math.max(position, run.position());
        move(run.endPosition());
    }

    private void move(long to) {
        line.move(position, to);
        position = to;
    }

    @Override
    public long messages() {
        return line.added() - Math.max(passed, line.released());
    }

    /** Bytes of these messages: as if all in the line were of one size. */
    @Override
    public long bytes() {
        return line.messages() == 0 ? 0 : (long) ((double) line.bytes() * messages() / line.messages());
    }

    /** Messages that were dropped before it got them. */
    @Override
    public long missed() {
        return missed + Math.max(0, line.released() - passed);
    }

    /** When its next message was published; {@link Run#NEVER} without one. Leaves no trace in the state. */
    @Override
    public long oldestMs() {
        Run next = cursor.at(Math.max(position, line.front()));
        return next == null ? Run.NEVER : next.publishedMs();
    }

    /** Goes to the end. @return how many messages it passed over */
    @Override
    public long skipAll() {
        long skipped = messages();
        missed = missed();
        passed = line.added();
        move(line.end());
        return skipped;
    }

    /** Goes to a position up to the end. Those from there to the front count as missed. */
    public void seek(long to) {
        long place = Math.max(to, line.front());
        missed = missed() + place - to;
        passed = line.added() - line.countFrom(place);
        sinceMs = 0;
        move(place);
    }

    /** The only reader of a trimmed line gets these runs next. They must lie before all that the line holds. */
    public void putBack(List<Run> runs) {
        missed = missed();
        line.leave(position);
        line.prepend(runs);
        position = line.front();
        passed = line.released();
        sinceMs = 0;
        line.enter(position);
    }

    /** Its place is given up. */
    public void leave() {
        line.leave(position);
    }

    /** Messages were removed from the middle of the line. */
    void removed(long readCount, long unreadCount) {
        passed -= readCount;
        missed += unreadCount;
    }

    public void write(StateWriter out) {
        out.i64(sinceMs);
        out.varint(position);
        out.varint(passed);
        out.varint(missed);
    }

    public static LineReader read(StateReader in, Line line, Consumer<Run> taker) {
        LineReader reader = new LineReader(line, in.i64(), in.varint(), in.varint(), taker);
        reader.missed = in.varint();
        return reader;
    }
}
