package io.sluice.log.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.EnumOutter.EntryType;
import com.alipay.sofa.jraft.entity.RaftOutter.EntryMeta;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

final class UnappliedEntriesTest {
    private static final ByteString HALF = ByteString.copyFrom(new byte[(int) UnappliedEntries.MAX_BYTES / 2]);

    private final UnappliedEntries unapplied = new UnappliedEntries();

    UnappliedEntriesTest() {
        unapplied.admit(entry(1, 0), 0);
        unapplied.admit(entry(2, 0), 0);
    }

    private static AppendEntriesRequest entry(long index, long committedIndex) {
        return AppendEntriesRequest.newBuilder()
                .setPrevLogIndex(index - 1)
                .setCommittedIndex(committedIndex)
                .addEntries(EntryMeta.newBuilder().setTerm(1).setType(EntryType.ENTRY_TYPE_DATA))
                .setData(HALF)
                .buildPartial();
    }

    @Test
    void entriesWaitUntilTheMachineHasAppliedEarlierOnes() {
        assertThat(unapplied.admit(entry(3, 2), 0)).isFalse();
        assertThat(unapplied.admit(entry(3, 2), 1)).isTrue();
    }

    @Test
    void heartbeatsPass() {
        assertThat(unapplied.admit(entry(3, 2).toBuilder().clearEntries().buildPartial(), 0))
                .isTrue();
    }

    /** A new leader commits them only with an entry of its own. */
    @Test
    void entriesThatAreNotCommittedHoldUpNoOthers() {
        assertThat(unapplied.admit(entry(3, 0), 0)).isTrue();
    }

    @Test
    void aDeposedLeaderDoesNotResetTheCount() {
        AppendEntriesRequest ofNextLeader = entry(3, 2).toBuilder().setTerm(2).buildPartial();
        assertThat(unapplied.admit(ofNextLeader, 0)).isFalse();

        assertThat(unapplied.admit(entry(1, 0), 0)).isTrue();

        assertThat(unapplied.admit(ofNextLeader, 0)).isFalse();
    }

    @Test
    void entriesThatAreSentAgainCountOnce() {
        assertThat(unapplied.admit(entry(2, 2), 0)).isTrue();
    }
}
