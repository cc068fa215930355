package io.sluice.tenantmanager.service.inuse;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class QueueLoadTest {
    private static QueueLoad readFromShardWithoutQueues(long queueId) {
        DataShards shards = (DataShards) Proxy.newProxyInstance(
                DataShards.class.getClassLoader(),
                new Class<?>[] {DataShards.class},
                (proxy, method, arguments) -> Future.succeededFuture(Map.of()));
        GroupRecord group = new GroupRecord(1, "g", GroupForm.WORK, 0, true, new TreeMap<>());
        QueueRecord queue = new QueueRecord(queueId, "q", QueueOptions.DEFAULT, new TreeMap<>(), 0, true);
        return QueueLoad.read(shards, List.of(new QueuePart(group, queue)))
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }

    @Test
    void onlyATemporaryQueueMayHaveVanished() {
        assertThat(readFromShardWithoutQueues(LocalQueueIds.of(1, "q"))).isEqualTo(QueueLoad.NONE);
        assertThatThrownBy(() -> readFromShardWithoutQueues(2)).hasMessageContaining("does not have queue 2");
    }
}
