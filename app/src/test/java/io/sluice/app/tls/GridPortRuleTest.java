package io.sluice.app.tls;

import static io.sluice.app.folder.PeerTrustFile.GridPort.OPEN;
import static io.sluice.app.folder.PeerTrustFile.GridPort.TLS;
import static io.sluice.app.folder.PeerTrustFile.GridPort.TLS_FOR_GOOD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.ClusterMap;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GridPortRuleTest {
    /** With the versions of n1, n2 and so on. The fourth node was added later. */
    private static ClusterMap cluster(int... versions) {
        List<ClusterMap.Member> members = IntStream.range(0, versions.length)
                .mapToObj(
                        i -> new ClusterMap.Member("n" + (i + 1), i + 1, i == 3 ? "h" : "", 0, versions[i], List.of()))
                .toList();
        return new ClusterMap(0, versions.length, members, List.of(), List.of(), "", List.of(), false, null);
    }

    @Test
    void onlyTheFolderOfAnEarlierReleaseInAClusterOpensThePortAtTheStart() {
        assertThat(GridPortRule.atStart(TLS, 5, 3)).isEqualTo(OPEN);
        assertThat(GridPortRule.atStart(OPEN, 6, 3)).isEqualTo(OPEN);
        assertThat(GridPortRule.atStart(TLS, 6, 3)).isEqualTo(TLS);
        assertThat(GridPortRule.atStart(TLS, 5, 1)).isEqualTo(TLS);
        assertThat(GridPortRule.atStart(TLS_FOR_GOOD, 5, 3)).isEqualTo(TLS_FOR_GOOD);
    }

    @Test
    void aNewOrRestoredClusterRequiresTlsBeforeAllNodesHaveStarted() {
        assertThat(GridPortRule.next(TLS, cluster(6, 6, 0), "n1", true)).isEqualTo(TLS);
        assertThat(GridPortRule.next(OPEN, cluster(6, 6, 0), "n1", true)).isEqualTo(TLS);
        assertThat(GridPortRule.next(TLS, cluster(6, 6, 6), "n1", false)).isEqualTo(TLS_FOR_GOOD);
    }

    @Test
    void aReplacedNodeOpensThePortForEarlierReleasesButNotWhileItReplays() {
        assertThat(GridPortRule.next(TLS, cluster(0, 5, 5), "n1", false)).isEqualTo(TLS);
        assertThat(GridPortRule.next(TLS, cluster(6, 5, 5), "n1", true)).isEqualTo(OPEN);
    }

    @Test
    void anAddedNodeOpensThePortInOrderToEnterButNeverAfterTheUpgrade() {
        assertThat(GridPortRule.next(TLS, cluster(5, 5, 5, 0), "n4", false)).isEqualTo(OPEN);
        assertThat(GridPortRule.next(TLS_FOR_GOOD, cluster(5, 5, 5, 0), "n4", false))
                .isEqualTo(TLS_FOR_GOOD);
    }
}
