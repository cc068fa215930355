package io.sluice.log.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class SpareFollowerTest {
    private final SpareFollower spare = new SpareFollower();

    static AppendEntriesRequest append(long committedIndex, int bytes) {
        return AppendEntriesRequest.newBuilder()
                .setGroupId("g")
                .setServerId("a")
                .setPeerId("b")
                .setTerm(1)
                .setPrevLogTerm(1)
                .setPrevLogIndex(committedIndex)
                .setCommittedIndex(committedIndex)
                .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    @Test
    void followerThatEveryCommitNeededNeverWaits() {
        assertThat(spare.mayWait("b", 7, append(7, 300), 0)).isFalse();
    }

    @Test
    void followerThatACommitDidNotNeedWaitsAlsoAfterItCaughtUp() {
        assertThat(spare.mayWait("b", 6, append(7, 300), 0)).isTrue();
        assertThat(spare.mayWait("b", 8, append(8, 300), 1_000)).isTrue();
        assertThat(spare.mayWait("c", 8, append(8, 300), 1_000)).isFalse();
    }

    @Test
    void followerThatStallsTakesThePlaceOfTheSpareOne() {
        assertThat(spare.mayWait("b", 6, append(7, 300), 0)).isTrue();
        assertThat(spare.mayWait("c", 7, append(8, 300), 1_000)).isTrue();
        assertThat(spare.mayWait("b", 8, append(8, 300), 1_000)).isFalse();
    }

    /** The other follower may have been removed from the log. */
    @Test
    void followerIsNoLongerSpareIfCommitsKeepNeedingIt() {
        assertThat(spare.mayWait("b", 6, append(7, 300), 0)).isTrue();
        assertThat(spare.mayWait("b", 9, append(9, 300), 200_000_000)).isFalse();
    }

    @Test
    void heartbeatsAndLargeAppendsNeverWait() {
        AppendEntriesRequest heartbeat = append(7, 0).toBuilder().clearEntries().build();
        assertThat(spare.mayWait("b", 6, heartbeat, 0)).isFalse();
        assertThat(spare.mayWait("b", 6, append(7, 16 << 10), 0)).isFalse();
    }
}
