package io.sluice.tenantmanager.admission;

import io.sluice.queuegroups.api.EvictableBytes;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.api.ShardUsage;
import io.sluice.tenantmanager.api.UnackedCounts;
import io.vertx.core.buffer.Buffer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the usage reports that nodes send each other through the {@link UsageExchange}. All numbers are
 * big-endian.
 *
 * <p>A report begins with {@code u8 version, u8 kind}. A shard's report continues with {@code u32 shard, u32 count},
 * and a node's with {@code u16 length, name, u32 count}. Each tenant then has a {@code u64 id} and two {@code u64}
 * values: stored bytes and unacked messages for a shard, connections and unacked messages for a node. If any tenant of
 * a shard has {@link TenantCounts}, the counts of all tenants follow; releases that do not support format version 4
 * ignore them. Likewise, if any tenant of a node has {@link UnackedCounts}, three {@code u64} values follow for each
 * tenant: consumers, borrowed messages and waiting messages. Releases before format version 7 ignore those. They also
 * ignore the {@link EvictableBytes}, two {@code u64} values for each tenant, which follow a shard's counts if any
 * tenant has some.
 */
final class UsageCodec {
    static final byte VERSION = 1;
    static final byte SHARD = 1;
    static final byte NODE = 2;
    private static final int TENANT_BYTES = 24;

    private UsageCodec() {}

    static Buffer write(ShardUsage usage) {
        Buffer out = head(SHARD, usage.tenants().size())
                .appendInt(usage.shard())
                .appendInt(usage.tenants().size());
        usage.tenants()
                .forEach(tenant -> out.appendLong(tenant.tenantId())
                        .appendLong(tenant.storageBytes())
                        .appendLong(tenant.unackedMessages()));
        boolean hasEvictable =
                usage.tenants().stream().anyMatch(tenant -> tenant.evictable().bytes() > 0);
        if (hasEvictable
                || usage.tenants().stream().anyMatch(tenant -> !tenant.counts().equals(TenantCounts.NONE))) {
            ByteBuffer counts = ByteBuffer.allocate(usage.tenants().size() * TenantCounts.BYTES);
            usage.tenants().forEach(tenant -> tenant.counts().write(counts));
            out.appendBytes(counts.array());
        }
        if (hasEvictable) {
            for (ShardUsage.Tenant tenant : usage.tenants()) {
                out.appendLong(tenant.evictable().bytes())
                        .appendLong(tenant.evictable().oldestMs());
            }
        }
        return out;
    }

    static Buffer write(NodeUsage usage) {
        byte[] name = usage.node().getBytes(StandardCharsets.UTF_8);
        Buffer out = head(NODE, usage.tenants().size())
                .appendShort((short) name.length)
                .appendBytes(name)
                .appendInt(usage.tenants().size());
        usage.tenants()
                .forEach(tenant -> out.appendLong(tenant.tenantId())
                        .appendLong(tenant.connections())
                        .appendLong(tenant.reservedUnacked()));
        if (usage.tenants().stream().anyMatch(tenant -> !tenant.unackedCounts().equals(UnackedCounts.Values.NONE))) {
            for (NodeUsage.Tenant tenant : usage.tenants()) {
                UnackedCounts.Values counts = tenant.unackedCounts();
                out.appendLong(counts.consumers()).appendLong(counts.borrowed()).appendLong(counts.waiting());
            }
        }
        return out;
    }

    private static Buffer head(byte kind, int count) {
        return Buffer.buffer(32 + count * TENANT_BYTES).appendByte(VERSION).appendByte(kind);
    }

    static ShardUsage shard(Buffer in) {
        int shard = in.getInt(2);
        int count = in.getInt(6);
        ByteBuffer rest = ByteBuffer.wrap(in.getBytes(10 + count * TENANT_BYTES, in.length()));
        ByteBuffer last = rest.duplicate().position(Math.min(rest.limit(), count * TenantCounts.BYTES));
        List<ShardUsage.Tenant> tenants = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int at = 10 + i * TENANT_BYTES;
            TenantCounts counts =
                    rest.hasRemaining() ? TenantCounts.read(rest, i * TenantCounts.BYTES) : TenantCounts.NONE;
            EvictableBytes evictable =
                    last.hasRemaining() ? new EvictableBytes(last.getLong(), last.getLong()) : EvictableBytes.NONE;
            tenants.add(
                    new ShardUsage.Tenant(in.getLong(at), in.getLong(at + 8), in.getLong(at + 16), counts, evictable));
        }
        return new ShardUsage(shard, tenants);
    }

    static NodeUsage node(Buffer in) {
        int length = in.getUnsignedShort(2);
        String name = in.getString(4, 4 + length);
        int count = in.getInt(4 + length);
        ByteBuffer rest = ByteBuffer.wrap(in.getBytes(8 + length + count * TENANT_BYTES, in.length()));
        List<NodeUsage.Tenant> tenants = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int at = 8 + length + i * TENANT_BYTES;
            UnackedCounts.Values counts = rest.hasRemaining()
                    ? new UnackedCounts.Values(rest.getLong(), rest.getLong(), rest.getLong())
                    : UnackedCounts.Values.NONE;
            tenants.add(new NodeUsage.Tenant(in.getLong(at), in.getLong(at + 8), in.getLong(at + 16), counts));
        }
        return new NodeUsage(name, tenants);
    }
}
