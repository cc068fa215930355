package io.sluice.tenantmanager.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.EvictableBytes;
import io.sluice.queuegroups.api.TenantCounts;
import io.sluice.tenantmanager.api.ShardUsage;
import io.sluice.tenantmanager.api.UnackedCounts;
import io.vertx.core.buffer.Buffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Nodes of different releases read each other's reports of usage. */
class GoldenUsageTest {
    @Test
    void reportsKeepTheirBytes() throws Exception {
        List<Buffer> golden = Files.readAllLines(Path.of("src/test/resources/golden/usage-1.hex")).stream()
                .map(line -> Buffer.buffer(HexFormat.of().parseHex(line)))
                .toList();
        ShardUsage shard = new ShardUsage(7, List.of(new ShardUsage.Tenant(1, 2, 3)));
        NodeUsage node = new NodeUsage("n1", List.of(new NodeUsage.Tenant(1, 2, 3, UnackedCounts.Values.NONE)));

        assertThat(golden).containsExactly(UsageCodec.write(shard), UsageCodec.write(node));
        assertThat(UsageCodec.shard(golden.get(0))).isEqualTo(shard);
        assertThat(UsageCodec.node(golden.get(1))).isEqualTo(node);
    }

    @Test
    void countsFollowWhatOlderReleasesRead() {
        ShardUsage old = new ShardUsage(7, List.of(new ShardUsage.Tenant(1, 2, 3)));
        ShardUsage counted = new ShardUsage(7, List.of(new ShardUsage.Tenant(1, 2, 3, new TenantCounts(4, 5, 6, 7))));
        Buffer golden =
                UsageCodec.write(old).appendInt(4).appendInt(5).appendInt(6).appendInt(7);

        assertThat(UsageCodec.write(counted)).isEqualTo(golden);
        assertThat(UsageCodec.shard(golden)).isEqualTo(counted);
    }

    @Test
    void evictableBytesFollowTheCounts() {
        var other = new ShardUsage.Tenant(8, 9, 0);
        var evicting = new ShardUsage.Tenant(1, 20, 3, TenantCounts.NONE, new EvictableBytes(4, 5));
        ShardUsage usage = new ShardUsage(7, List.of(other, evicting));
        Buffer golden = UsageCodec.write(new ShardUsage(7, List.of(other, new ShardUsage.Tenant(1, 20, 3))))
                .appendBytes(new byte[2 * TenantCounts.BYTES])
                .appendLong(0)
                .appendLong(Long.MAX_VALUE)
                .appendLong(4)
                .appendLong(5);

        assertThat(UsageCodec.write(usage)).isEqualTo(golden);
        assertThat(UsageCodec.shard(golden)).isEqualTo(usage);
    }
}
