package io.sluice.tenantmanager.rest.queues;

import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.InspectedMessage;
import io.sluice.queuegroups.api.Peek;
import io.sluice.queuegroups.api.PeekedMessages;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one page of a stream's messages, newest first, for {@link MessageHandlers}. It first gets the metadata of each
 * partition's newest messages, and merges them by their publish times. Then it reads the contents of only those that
 * are on the page.
 *
 * <p>The cursor has an offset for each partition, before which the next page continues. So later pages neither repeat
 * nor skip a message, whatever is published meanwhile. <em>Confined to:</em> one thread at a time.
 */
final class NewestRead implements PageSource {
    private static final int ENOUGH_BYTES = 1 << 20;
    private static final int SHOWN_BODY_BYTES = 64 << 10;

    /** Short digits let the cursor of 256 partitions fit into a URL. */
    private static final int RADIX = Character.MAX_RADIX;

    private static final Pattern OFFSET = Pattern.compile("[1-9a-z][0-9a-z]{0,11}");

    /** As a cursor: the end of a partition. */
    private static final long END = 0;
    /** As a cursor: the first offset of all, before which there is no message. */
    private static final long EXHAUSTED = 1;

    private final DataShards shards;
    private final long tenantId;
    private final List<Partition> partitions = new ArrayList<>();
    private final int limit;
    private final boolean showsContent;

    /** The partition of each message of the page. */
    private final List<QueuePart> origins = new ArrayList<>();

    private long readBytes;

    private static final class Partition {
        final QueuePart part;
        long before;
        /** The metadata of the messages that the merge has not taken, newest first. */
        final ArrayDeque<InspectedMessage> waiting = new ArrayDeque<>();
        /** The lowest offset of all; 0 unless the metadata reaches back to it. */
        long firstOffset;

        int chosenCount;

        @Nullable
        PeekedMessages contents;

        Partition(QueuePart part, long before) {
            this.part = part;
            this.before = before;
        }

        void take(PeekedMessages metadata) {
            waiting.addAll(metadata.messages());
            before = waiting.isEmpty() ? EXHAUSTED : waiting.getFirst().place() + 1;
            firstOffset = waiting.isEmpty() || metadata.next() != 0
                    ? 0
                    : waiting.getLast().place();
        }
    }

    private record Chosen(Partition partition, InspectedMessage metadata) {}

    /** @param cursor as {@link #parseCursor} returns it */
    NewestRead(
            DataShards shards, long tenantId, List<QueuePart> parts, long[] cursor, int limit, boolean showsContent) {
        this.shards = shards;
        this.tenantId = tenantId;
        this.limit = limit;
        this.showsContent = showsContent;
        for (int i = 0; i < parts.size(); i++) {
            // A partition that was added after the first page has only newer messages.
            long unlisted = cursor.length == 0 ? END : EXHAUSTED;
            partitions.add(new Partition(parts.get(i), i < cursor.length ? cursor[i] : unlisted));
        }
    }

    /** Returns an offset for each partition, or none for the first page. */
    static long[] parseCursor(String text) {
        String[] offsets = text.isEmpty() ? new String[0] : text.split("-", -1);
        if (offsets.length > Partitions.MAX_COUNT || !Arrays.stream(offsets).allMatch(OFFSET.asMatchPredicate())) {
            throw Declined.invalid("after", "must be the value of 'next' from the previous page");
        }
        return Arrays.stream(offsets)
                .mapToLong(offset -> Long.parseLong(offset, RADIX))
                .toArray();
    }

    @Override
    public Future<PeekedMessages> read() {
        List<Partition> open =
                partitions.stream().filter(each -> each.before != EXHAUSTED).toList();
        return PartitionCalls.each(open, each -> each.part.group(), each -> ask(each, limit, /* content= */ false))
                .compose(pages -> {
                    IntStream.range(0, open.size()).forEach(i -> open.get(i).take(pages.get(i)));
                    List<Chosen> chosen = merge();
                    return readContents(chosen).map(done -> complete(chosen));
                });
    }

    private Future<PeekedMessages> ask(Partition partition, int maxCount, boolean content) {
        QueuePart part = partition.part;
        Peek peek = new Peek(
                tenantId, part.group().id(), part.queue().id(), Peek.Part.NEWEST, partition.before, maxCount, content);
        return shards.ask(part.group().shard(), ShardQuestion.PEEK, peek);
    }

    /** Each partition keeps the order of its offsets, even where a delayed message has an earlier publish time. */
    private List<Chosen> merge() {
        List<Chosen> chosen = new ArrayList<>();
        for (long bytes = 0; chosen.size() < limit && bytes < ENOUGH_BYTES; ) {
            Partition newest = partitions.stream()
                    .filter(each -> !each.waiting.isEmpty())
                    .max(Comparator.comparingLong(
                            each -> each.waiting.getFirst().publishedMs()))
                    .orElse(null);
            if (newest == null) {
                break;
            }
            InspectedMessage metadata = newest.waiting.removeFirst();
            newest.chosenCount++;
            chosen.add(new Chosen(newest, metadata));
            bytes += showsContent ? Math.min(metadata.bytes(), SHOWN_BODY_BYTES) : 0;
        }
        return chosen;
    }

    /** The sizes in the metadata are estimates, so this stops by the bytes that it has really read. */
    private Future<Void> readContents(List<Chosen> chosen) {
        Future<Void> done = Future.succeededFuture();
        for (Partition each : chosen.stream().map(Chosen::partition).distinct().toList()) {
            done = done.compose(earlier ->
                    showsContent && readBytes < ENOUGH_BYTES ? readContents(each) : Future.succeededFuture());
        }
        return done;
    }

    private Future<Void> readContents(Partition partition) {
        return PartitionCalls.withTimeout(
                        partition.part.group(), ask(partition, partition.chosenCount, /* content= */ true))
                .map(read -> {
                    partition.contents = read;
                    read.messages()
                            .forEach(message -> readBytes += message.content().remaining());
                    return read;
                })
                .mapEmpty();
    }

    /** Ends the page before the first message that was not read, and moves the cursor. */
    private PeekedMessages complete(List<Chosen> chosen) {
        List<InspectedMessage> page = new ArrayList<>();
        for (Chosen each : chosen) {
            Partition partition = each.partition;
            long offset = each.metadata.place();
            PeekedMessages read = showsContent ? partition.contents : new PeekedMessages(List.of(each.metadata), 0);
            if (read == null || offset < read.next()) {
                break;
            }
            // Retention or compaction may have removed the message meanwhile.
            read.messages().stream()
                    .filter(message -> message.place() == offset)
                    .forEach(message -> {
                        page.add(message);
                        origins.add(partition.part);
                    });
            partition.before = offset == partition.firstOffset ? EXHAUSTED : offset;
        }
        return new PeekedMessages(page, 0);
    }

    /** @param shown all messages that were read */
    @Override
    public JsonObject page(PeekedMessages shown) {
        JsonArray messages = new JsonArray();
        for (int i = 0; i < origins.size(); i++) {
            QueuePart part = origins.get(i);
            JsonObject view = MessageView.of(shown.messages().get(i), /* placed= */ true);
            messages.add(part.queue().partitions() == 1 ? view : view.put("partition", part.number()));
        }
        String next = partitions.stream()
                .map(each -> Long.toString(each.before, RADIX))
                .collect(Collectors.joining("-"));
        return new JsonObject()
                .put("messages", messages)
                .put("next", partitions.stream().allMatch(each -> each.before == EXHAUSTED) ? null : next);
    }
}
