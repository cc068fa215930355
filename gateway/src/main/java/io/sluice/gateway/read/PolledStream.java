package io.sluice.gateway.read;

import io.sluice.gateway.flow.Throttle;
import io.sluice.gateway.shards.QueueRef;
import io.sluice.gateway.spi.StreamReader.From;
import io.sluice.gateway.spi.StreamReader.OffsetInfo;
import io.sluice.gateway.spi.StreamReader.Status;
import io.sluice.queuegroups.api.StreamPage.Part;
import io.sluice.queuegroups.api.StreamPage.Unread;
import io.sluice.queuegroups.api.StreamRead;
import io.sluice.queuegroups.api.StreamRead.Cursor;
import io.sluice.tenantmanager.api.RuleGate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** One stream of a poll, with its latest known offsets and limit rules. <em>Confined to:</em> one event loop. */
final class PolledStream {
    /** Readers begin to queue this long before a rule's pause ends. Otherwise the quickest would always win. */
    private static final int LINE_UP_MS = 25;

    final From from;
    Part part = Part.UNAVAILABLE;
    List<RuleGate> rules = List.of();
    /** How much longer a limit rule delays this stream. */
    long pauseMs;

    private @Nullable QueueRef queue;
    private @Nullable Status refusal;
    private boolean uncommitted;

    PolledStream(From from) {
        this.from = from;
    }

    /** Looks the stream up. Returns whether it exists, and the client may read it. */
    boolean locate(ReadScope scope) {
        QueueRef found = scope.locate(from.stream());
        if (!scope.mayRead(from.stream())) {
            refusal = Status.FORBIDDEN;
        } else if (found == null || found.queueId() != from.queueId()) {
            refusal = Status.NOT_FOUND;
        } else {
            queue = found;
            uncommitted = from.uncommitted() && scope.hasTransactions();
            checkRules(scope);
        }
        return refusal == null;
    }

    void checkRules(ReadScope scope) {
        rules = scope.rulesFor(queue());
        Throttle throttle = scope.rules().pauseOf(rules);
        pauseMs = throttle == null ? 0 : Math.max(1, throttle.waitMs());
    }

    /** Returns for how long the stream's messages do not count as ready. */
    long hiddenMs() {
        return Math.max(0, pauseMs - LINE_UP_MS);
    }

    QueueRef queue() {
        return Objects.requireNonNull(queue);
    }

    /** Returns the maximum number of bytes that this stream contributes to the poll's minimum. */
    int countedBytes() {
        return refusal != null || hiddenMs() > 0 ? 0 : Math.max(1, from.maxBytes());
    }

    long readyBytes() {
        return Math.min(part.unread().bytes(), countedBytes());
    }

    boolean hasMessages() {
        return refusal == null && part.unread().count() > 0;
    }

    boolean isUrgent() {
        return refusal != null || part.requiresCursorMove(from.offset());
    }

    Cursor cursor(long maxCount, long maxBytes) {
        return new Cursor(
                queue().groupId(),
                from.queueId(),
                from.offset(),
                (int) maxCount,
                (int) maxBytes,
                from.despitePause() ? StreamRead.DESPITE_PAUSE : StreamRead.NO_TIME,
                uncommitted);
    }

    /** Returns the key under which to wait for new messages. Its offset follows the messages that are already known. */
    StreamWatch.Key watchKey(ReadScope scope) {
        return new StreamWatch.Key(
                scope.tenantId(),
                scope.shared(),
                from.stream(),
                queue(),
                watchedOffset(),
                uncommitted,
                from.despitePause());
    }

    private long watchedOffset() {
        return !hasMessages() ? from.offset() : uncommitted ? part.endOffset() : part.stableOffset();
    }

    /**
     * Adds the response for its {@link #watchKey}. Returns false, and changes nothing, if that offset is out of range:
     * a shared response may be older than the poll, and so proves nothing.
     */
    boolean addNews(Part news) {
        if (!news.isUnavailable() && !(news.contains(watchedOffset()) && news.contains(from.offset()))) {
            return false;
        }
        if (news.isUnavailable() || !hasMessages()) {
            part = news;
        } else {
            Unread known = part.unread();
            Unread all = new Unread(
                    known.count() + news.unread().count(),
                    known.bytes() + news.unread().bytes(),
                    known.firstBytes());
            part = Part.at(news.firstOffset(), news.endOffset(), part.offset(), all)
                    .stableUpTo(news.stableOffset());
        }
        return true;
    }

    /** Returns the state in which the next poll will probably find the stream, after this portion was delivered. */
    PolledStream after(@Nullable ReadPortion served) {
        if (served == null || served.count == 0) {
            return this;
        }
        PolledStream next = new PolledStream(from.at(served.nextOffset));
        long count = part.unread().count() - served.count;
        long bytes = part.unread().bytes() - served.bytes;
        Unread left = count > 0 && bytes > 0 ? new Unread(count, bytes, bytes / count) : Unread.NONE;
        next.part = Part.at(part.firstOffset(), part.endOffset(), served.nextOffset, left);
        return next;
    }

    OffsetInfo place() {
        if (refusal != null || part.isUnavailable()) {
            return OffsetInfo.of(refusal == null ? Status.UNAVAILABLE : refusal);
        }
        Status status = part.contains(from.offset()) ? Status.OK : Status.OUT_OF_RANGE;
        return new OffsetInfo(
                status,
                part.firstOffset(),
                part.endOffset(),
                part.offset(),
                StreamRead.NO_TIME,
                /* storedBytes= */ 0,
                part.stableOffset());
    }
}
