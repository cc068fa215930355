package io.sluice.tenantmanager.transfer;

import io.sluice.archive.ArchiveReader;
import io.sluice.archive.Item;
import io.sluice.protocol.MessageFormat;
import io.sluice.queuegroups.api.ExpiryPage;
import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.api.ShardCommand;
import io.sluice.queuegroups.api.command.AdoptGroupCommand;
import io.sluice.queuegroups.api.command.GroupState;
import io.sluice.queuegroups.api.command.ImportMessagesCommand;
import io.sluice.queuegroups.api.command.ImportStateCommand;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.ExpiryReport;
import io.sluice.tenantmanager.spi.DataShards;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and validates the queue groups in the archive of an exported tenant, for {@link TenantImport}. For each group,
 * the archive has its messages and then its <em>image</em>: the encoded state of its queues and subscriptions. This
 * class converts both into the commands that a data shard also gets when a group moves to it from another shard.
 * <em>Confined to:</em> one thread.
 */
final class ArchivedGroups {
    /** Fits into the smallest log entry. */
    private static final int STATE_PIECE_BYTES = 96 << 10;

    private static final long CLOCK_SKEW_MS = 10_000;

    private final ArchiveReader archive;
    private final DataShards shards;
    private final long nowMs;
    private final boolean holdExpiry;
    private final ImportMemory memory;
    private final List<ExpiryPage.Row> expiry = new ArrayList<>();

    private long orphanedResults;

    /** Receives the commands in order. */
    interface Destination {
        void send(GroupRecord group, ShardCommand command) throws IOException;
    }

    ArchivedGroups(ArchiveReader archive, DataShards shards, long nowMs, boolean holdExpiry, ImportMemory memory)
            throws IOException {
        if (archive.timeMs() > nowMs + CLOCK_SKEW_MS) {
            throw new IOException("the archive is from " + Instant.ofEpochMilli(archive.timeMs())
                    + ", which is ahead of this cluster's clock: set the clocks, or wait");
        }
        this.archive = archive;
        this.shards = shards;
        this.nowMs = nowMs;
        this.holdExpiry = holdExpiry;
        this.memory = memory;
    }

    /** Returns the report on expired and expiring messages in the groups that have been read. */
    ExpiryReport expiry() {
        return new ExpiryReport(List.copyOf(expiry), true);
    }

    /**
     * Returns the number of messages that the import drops, because a transaction published them to a queue that is not
     * in the archive.
     */
    long orphanedResults() {
        return orphanedResults;
    }

    /**
     * Reads all groups, and passes their commands to the destination.
     *
     * @param copy the imported tenant, with the ids that it has in this cluster
     */
    void read(TenantManifest manifest, TenantRecord copy, Destination destination) throws IOException {
        Map<Long, Long> ids = manifest.idsIn(copy);
        for (TenantManifest.GroupContent content : manifest.contents()) {
            GroupRecord group = TenantManifest.group(copy, content.group());
            long moveId = ControlState.indexOf(group.id());
            GroupState state;
            try (PageSpool pages = new PageSpool()) {
                Item item = sendMessages(copy, group, pages, destination);
                // No variable refers to the image, so that it can be collected while the shard decodes its own copy.
                state = sendState(
                        copy,
                        group,
                        localized(
                                group,
                                new ForeignImage(
                                        content.format(),
                                        image(item, manifest),
                                        group.id(),
                                        ids,
                                        nowMs + CLOCK_SKEW_MS,
                                        nowMs,
                                        holdExpiry,
                                        pages::read)),
                        destination);
            }
            destination.send(group, new AdoptGroupCommand(moveId, state).forGroup(copy.id(), group.id()));
            memory.partEnded();
        }
        if (archive.next() != null) {
            throw archive.damaged("it follows the last group");
        }
        // Release the import's heap now, because the tenant's definitions may need it next.
        memory.close();
    }

    /** Sends the group's messages, and returns the archive's next item. */
    private @Nullable Item sendMessages(TenantRecord copy, GroupRecord group, PageSpool pages, Destination destination)
            throws IOException {
        long moveId = ControlState.indexOf(group.id());
        long from = 0;
        Item item = archive.next();
        for (; item instanceof Item.Bodies bodies; item = archive.next()) {
            List<MessageRange> ranges = checked(bodies);
            if (ranges.get(0).location() < from) {
                throw archive.damaged("its messages are out of order");
            }
            pages.add(ranges, bodies.bytes());
            destination.send(
                    group,
                    new ImportMessagesCommand(moveId, from, ranges, bodies.bytes()).forGroup(copy.id(), group.id()));
            MessageRange last = ranges.get(ranges.size() - 1);
            from = last.location() + last.count();
        }
        return item;
    }

    private GroupState sendState(
            TenantRecord copy, GroupRecord group, ForeignImage.Localized local, Destination destination)
            throws IOException {
        orphanedResults += local.orphanedResults();
        local.expiry().forEach(row -> expiry.add(row.withGroupName(group.name())));
        long moveId = ControlState.indexOf(group.id());
        ByteBuffer image = local.bytes();
        GroupState state = new GroupState(local.version(), image.remaining(), local.crc());
        for (int at = 0; at < image.limit(); at += STATE_PIECE_BYTES) {
            ByteBuffer piece = image.slice(at, Math.min(STATE_PIECE_BYTES, image.limit() - at));
            destination.send(group, new ImportStateCommand(moveId, state, at, piece).forGroup(copy.id(), group.id()));
        }
        return state;
    }

    private List<MessageRange> checked(Item.Bodies bodies) throws IOException {
        List<MessageRange> ranges = bodies.ranges().stream()
                .map(range -> new MessageRange(range.index(), range.firstOrdinal(), range.count()))
                .toList();
        long count = MessageRange.messages(ranges);
        ByteBuffer bytes = bodies.bytes();
        // Only the lengths are checked, because the source may have stored these messages under the limits of another
        // protocol.
        long found = 0;
        int at = 0;
        for (; bytes.limit() - at >= MessageFormat.FIXED_BYTES; found++) {
            int size = MessageFormat.sizeBytes(bytes, at);
            if (size < MessageFormat.FIXED_BYTES || size > bytes.limit() - at) {
                break;
            }
            at += size;
        }
        if (count < 1 || found != count || at != bytes.limit()) {
            throw archive.damaged("it does not contain the " + count + " messages that it announces");
        }

        return ranges;
    }

    private ByteBuffer image(@Nullable Item first, TenantManifest manifest) throws IOException {
        long imageBytes = 0;
        List<ByteBuffer> parts = new ArrayList<>();
        for (Item item = first; item instanceof Item.ImagePart part; item = archive.next()) {
            if (!part.bytes().hasRemaining()) {
                ByteBuffer all = ByteBuffer.allocate(
                        parts.stream().mapToInt(ByteBuffer::remaining).sum());
                parts.forEach(all::put);
                return all.flip();
            }
            parts.add(part.bytes());
            imageBytes += part.bytes().remaining();
            memory.admit(part.bytes().remaining(), imageBytes, manifest.heapBytes());
        }
        throw archive.damaged("the state of a group is missing");
    }

    private ForeignImage.Localized localized(GroupRecord group, ForeignImage image) throws IOException {
        try {
            return shards.localize(image);
        } catch (RuntimeException e) {
            throw archive.damaged("the state of group '" + group.name() + "' cannot be used (" + e.getMessage() + ")");
        }
    }
}
