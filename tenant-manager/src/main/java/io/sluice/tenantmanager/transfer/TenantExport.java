package io.sluice.tenantmanager.transfer;

import io.sluice.archive.ArchiveWriter;
import io.sluice.archive.Item;
import io.sluice.config.HeapAccount;
import io.sluice.config.HeapReservation;
import io.sluice.config.HeapUse;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.queuegroups.api.ExportAsk;
import io.sluice.queuegroups.api.ExportAsk.Step;
import io.sluice.queuegroups.api.ExportPart;
import io.sluice.queuegroups.api.ExportPart.CapturedGroup;
import io.sluice.queuegroups.api.ExportPart.CapturedQueue;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes a consistent copy of one running tenant to an archive: its definitions, and the messages and state of its
 * queue groups on disk. In-memory groups get only their definitions. {@link TenantTransfers} first calls
 * {@link #capture}, which fixes the state to export, and then {@link #write}, which reads it from the shards piece by
 * piece while clients continue. <em>Confined to:</em> one thread, which it blocks.
 */
final class TenantExport implements AutoCloseable {
    private static final long RETRY_TIMEOUT_MS = 10_000;
    private static final long KEEP_OPEN_NS = TimeUnit.SECONDS.toNanos(20);

    /**
     * The heap that is reserved for two copies of one piece of the default size. The rest of a larger piece is counted
     * when it has arrived.
     */
    private static final long PIECE_BYTES = 512 << 10;

    private final HeapAccount heap;
    private final ControlState state;
    private final DataShards shards;
    private Map<Integer, List<GroupRecord>> byShard = Map.of();
    private @Nullable HeapReservation reserved;
    private long exportId;
    private long tenantId;
    private long resumedNs;

    TenantExport(ControlState state, DataShards shards, HeapAccount heap) {
        this.heap = heap;
        this.state = state;
        this.shards = shards;
    }

    /**
     * Pauses the tenant's groups in all their shards, makes the shards capture their state, and resumes them. It
     * retries for ten seconds while a shard is unavailable or the groups are changing. After a failure nothing stays
     * reserved, so the caller may retry too.
     */
    TenantManifest capture(String name) throws IOException {
        return Waits.retrying(RETRY_TIMEOUT_MS, () -> {
            try {
                return captureOnce(name);
            } catch (IOException e) {
                close();
                throw e;
            }
        });
    }

    private TenantManifest captureOnce(String name) throws IOException {
        TenantRecord tenant = state.tenant(name);
        if (tenant == null) {
            throw new TransferRefused(
                    new Refused(ControlResult.Reason.NOT_FOUND, "", "there is no tenant '" + name + "'"));
        }
        requireSettled(tenant);
        exportId = ThreadLocalRandom.current().nextLong();
        tenantId = tenant.id();
        reserved = new HeapReservation(heap, tenantId, HeapReservation.Kind.EXPORT, exportId);
        if (!reserved.cover(PIECE_BYTES)) {
            throw TransferRefused.noMemory("this node has no memory for another export: wait until one ends");
        }
        List<GroupRecord> groups = TenantManifest.groupsOnDisk(tenant);
        byShard = groups.stream().collect(Collectors.groupingBy(GroupRecord::shard));
        pause();
        Map<Long, CapturedGroup> captured = new HashMap<>();
        askAll(Step.CAPTURE).forEach(group -> captured.put(group.id(), group));
        resume();
        requireSettled(tenant);
        List<TenantManifest.GroupContent> contents = new ArrayList<>();
        for (GroupRecord group : groups) {
            contents.add(content(group, Objects.requireNonNull(captured.get(group.id()))));
        }
        return new TenantManifest(
                tenant,
                Objects.requireNonNull(state.plan(tenant.plan())),
                state.identities().trustOf(name),
                contents,
                null);
    }

    private void pause() throws IOException {
        try {
            askAll(Step.PAUSE);
        } catch (TransferRefused e) {
            String reason = e.refused().message();
            throw reason.contains(ExportAsk.NO_MEMORY) ? TransferRefused.noMemory(reason) : e;
        }
    }

    private void requireSettled(TenantRecord tenant) throws TransferRefused {
        TenantRecord now = state.tenant(tenant.name());
        if (now == null
                || !now.groups().equals(tenant.groups())
                || state.tasks().values().stream().anyMatch(task -> task.tenantId() == tenant.id())) {
            throw changing();
        }
    }

    /**
     * Returns the manifest's entry for a captured group. It refuses the export if the shard has a queue that this
     * node's control state does not have yet.
     */
    private TenantManifest.GroupContent content(GroupRecord group, CapturedGroup captured) throws TransferRefused {
        List<String> locals = new ArrayList<>();
        for (CapturedQueue queue : captured.queues()) {
            QueueRecord known = group.queues().get(queue.name());
            if (LocalQueueIds.isLocal(queue.id())) {
                locals.add(queue.name());
            } else if (known == null || known.id() != queue.id() || queue.controlIndex() > state.lastIndex()) {
                throw changing();
            }
        }
        return new TenantManifest.GroupContent(
                group.name(), captured.version(), captured.messages(), captured.bytes(), locals);
    }

    private static TransferRefused changing() {
        return TransferRefused.unavailable(
                "groups of the tenant are being changed or moved: try again when GET /v1/pending shows none");
    }

    void write(TenantManifest manifest, ArchiveWriter archive) throws IOException {
        archive.write(manifest.toItem(state.cluster().version()));
        for (GroupRecord group : TenantManifest.groupsOnDisk(manifest.tenant())) {
            ExportPart part = read(group, Step.MESSAGES, 0);
            while (!part.ranges().isEmpty()) {
                List<Item.Range> ranges = part.ranges().stream()
                        .map(range -> new Item.Range(range.index(), range.firstOrdinal(), range.count()))
                        .toList();
                writePiece(archive, new Item.Bodies(ranges, part.bytes()), part);
                Item.Range last = ranges.get(ranges.size() - 1);
                part = read(
                        group, Step.MESSAGES, MessageRange.location(last.index(), last.firstOrdinal()) + last.count());
            }
            long offset = 0;
            do {
                part = read(group, Step.IMAGE, offset);
                writePiece(archive, new Item.ImagePart(part.bytes()), part);
                offset += part.bytes().remaining();
            } while (part.bytes().hasRemaining());
        }
        archive.finish();
    }

    private void writePiece(ArchiveWriter archive, Item item, ExportPart part) throws IOException {
        long moreBytes = Math.max(0, 2L * part.bytes().remaining() - PIECE_BYTES);
        heap.charge(tenantId, HeapUse.BUFFERS, moreBytes);
        try {
            archive.write(item);
        } finally {
            heap.charge(tenantId, HeapUse.BUFFERS, -moreBytes);
        }
    }

    private ExportPart read(GroupRecord group, Step step, long position) throws IOException {
        if (System.nanoTime() - resumedNs > KEEP_OPEN_NS) {
            resume();
        }
        ExportPart part = Waits.on("shard " + group.shard(), ask(List.of(group), step, position));
        Waits.pause(part.waitMs());
        return part;
    }

    private void resume() throws IOException {
        resumedNs = System.nanoTime();
        askAll(Step.RESUME);
    }

    private List<CapturedGroup> askAll(Step step) throws IOException {
        Map<Integer, Future<ExportPart>> answers = new TreeMap<>();
        byShard.forEach((shard, groups) -> answers.put(shard, ask(groups, step, 0)));
        List<CapturedGroup> groups = new ArrayList<>();
        for (Map.Entry<Integer, Future<ExportPart>> answer : answers.entrySet()) {
            groups.addAll(
                    Waits.on("shard " + answer.getKey(), answer.getValue()).groups());
        }
        return groups;
    }

    private Future<ExportPart> ask(List<GroupRecord> groups, Step step, long position) {
        List<ExportAsk.GroupRef> ids =
                groups.stream().map(group -> new ExportAsk.GroupRef(group.id())).toList();
        return shards.ask(
                groups.get(0).shard(), ShardQuestion.EXPORT, new ExportAsk(step, exportId, tenantId, ids, position));
    }

    /** Tells the shards to release the captured state. A shard that misses the request does so after a timeout. */
    @Override
    public void close() {
        byShard.values().forEach(groups -> ask(groups, Step.CLOSE, 0));
        byShard = Map.of();
        if (reserved != null) {
            reserved.close();
        }
    }
}
