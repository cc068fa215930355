package io.sluice.tenantmanager.transfer;

import io.sluice.archive.ArchiveReader;
import io.sluice.archive.Item;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.inspect.ExpiryReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The first record in the archive of an exported tenant: its definitions, its plan, its login configuration
 * ({@code trust}) and the list of its queue groups. It is stored as JSON, so the names of the components are part of
 * the archive's format: never rename one.
 *
 * @param contents the groups on disk, in the order in which they follow in the archive
 * @param heapBytes the largest heap that the tenant used on any node; null if the exporting cluster had not enabled
 *     format version 4
 */
record TenantManifest(
        TenantRecord tenant,
        Plan plan,
        ClientTrust trust,
        List<GroupContent> contents,
        @Nullable Long heapBytes) {

    /**
     * Describes one queue group in the archive.
     *
     * @param format the format version of the group's encoded state
     * @param localQueues the names of its temporary queues
     */
    record GroupContent(String group, int format, long messages, long bytes, List<String> localQueues) {}

    TenantManifest withHeap(long bytes) {
        return new TenantManifest(tenant, plan, trust, contents, bytes);
    }

    Item.Manifest toItem(int clusterFormat) throws IOException {
        int format = contents.stream().mapToInt(GroupContent::format).reduce(clusterFormat, Math::max);
        return new Item.Manifest(format, ByteBuffer.wrap(EntryCodec.mapper().writeValueAsBytes(this)));
    }

    static TenantManifest read(ArchiveReader archive, int clusterFormat) throws IOException {
        if (!(archive.next() instanceof Item.Manifest item)) {
            throw new IOException("this archive does not begin with a manifest: use a file that `tenant export` wrote");
        }
        if (item.format() > clusterFormat) {
            throw new IOException("the archive has format version " + item.format() + ", and this cluster is at "
                    + clusterFormat + ": " + FormatVersion.REMEDY);
        }
        try {
            TenantManifest manifest = EntryCodec.mapper()
                    .readValue(StandardCharsets.UTF_8.decode(item.json()).toString(), TenantManifest.class);
            ManifestCheck.run(manifest, item.format());
            return manifest;
        } catch (IOException | RuntimeException e) {
            throw archive.damaged("its manifest is not valid (" + e.getMessage() + ")");
        }
    }

    /** Maps the ids of the archived groups and queues to their ids in the imported copy of the tenant. */
    Map<Long, Long> idsIn(TenantRecord copy) {
        Map<Long, Long> ids = new HashMap<>();
        tenant.groups().forEach((name, group) -> {
            GroupRecord same = group(copy, name);
            ids.put(group.id(), same.id());
            group.queues()
                    .forEach((queue, old) -> ids.put(
                            old.id(),
                            Objects.requireNonNull(same.queues().get(queue)).id()));
        });
        for (GroupContent content : contents) {
            long oldId = group(tenant, content.group).id();
            long newId = group(copy, content.group).id();
            content.localQueues.forEach(
                    queue -> ids.put(LocalQueueIds.of(oldId, queue), LocalQueueIds.of(newId, queue)));
        }
        return ids;
    }

    static GroupRecord group(TenantRecord of, String name) {
        return Objects.requireNonNull(of.groups().get(name), name);
    }

    static List<GroupRecord> groupsOnDisk(TenantRecord of) {
        return of.groups().values().stream()
                .filter(group -> GroupStorage.of(group.shard()) == GroupStorage.DISK)
                .toList();
    }

    TransferSummary summary(String name, List<String> otherNotes, @Nullable ExpiryReport expiry) {
        List<String> notes = new ArrayList<>(otherNotes);
        int inMemory = tenant.groups().size() - contents.size();
        if (inMemory > 0) {
            notes.add("the archive has only the definitions of groups in memory (" + inMemory + " of "
                    + tenant.homeGroups().size() + ")");
        }
        return new TransferSummary(
                name,
                tenant.homeGroups().size(),
                tenant.queueCount(),
                contents.stream().mapToLong(GroupContent::messages).sum(),
                contents.stream().mapToLong(GroupContent::bytes).sum(),
                notes,
                expiry);
    }
}
