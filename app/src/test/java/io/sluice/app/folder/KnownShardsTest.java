package io.sluice.app.folder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.log.api.LogNode;
import io.sluice.tenantmanager.api.ClusterMap;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownShardsTest {
    private static final ClusterMap TWO = ClusterMap.EMPTY.formed(List.of("n1", "n2"), 2, 1);

    @TempDir
    Path folder;

    /** Starts on the folder, and returns the replicas that may vote without asking. */
    private List<Object> created(ClusterMap map) throws IOException {
        List<Object> names = new ArrayList<>();
        LogNode logs = (LogNode) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {LogNode.class},
                (proxy, method, args) -> names.add(args[0]));
        new KnownShards(folder, "n1", logs).learn(map);
        return names;
    }

    @Test
    void createsItsReplicasOfShardsThatAreNewerThanTheFolderOnce() throws IOException {
        assertThat(created(TWO)).isEmpty();
        ClusterMap four = TWO.withShard().settled("shard-2").withShard();
        assertThat(created(four)).containsExactly("shard-2");
        assertThat(created(four)).isEmpty();
    }

    @Test
    void aNewFolderMayHaveLostAShardThatIsStillForming() throws IOException {
        assertThat(created(TWO.withShard())).isEmpty();
        assertThat(created(TWO.withShard())).isEmpty();
    }

    @Test
    void refusesADamagedFile() throws IOException {
        Files.writeString(folder.resolve("known-shards"), "shard-0*shard-1\n");
        assertThatThrownBy(() -> created(TWO)).hasMessageContaining("damaged");
    }
}
