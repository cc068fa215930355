package io.sluice.queuegroups.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.config.HeapUse;
import org.junit.jupiter.api.Test;

class RefusalCauseTest {
    @Test
    void decodesWhatNodesOfFormatThreeSend() {
        assertThat(RefusalCause.of("the queue does not exist")).isEqualTo(RefusalCause.NO_QUEUE);
        assertThat(RefusalCause.of("the queue of section 2 does not exist")).isEqualTo(RefusalCause.NO_QUEUE);
        assertThat(RefusalCause.of("selectors took all steps of this command; send the rest"))
                .isEqualTo(RefusalCause.SEND_THE_REST);
        assertThat(RefusalCause.of("not all nodes of the queue group's shard can do this yet: finish their upgrade"))
                .isEqualTo(RefusalCause.TOO_NEW);
        assertThat(RefusalCause.explain(ShardCommand.TOO_NEW)).contains("version raise");
        assertThat(RefusalCause.of(HeapUse.BACKLOG.refusal())).isEqualTo(RefusalCause.NO_HEAP);
        assertThat(RefusalCause.explain(HeapUse.BACKLOG.refusal())).endsWith("'sluice queue purge'");
        assertThat(RefusalCause.of("")).isEqualTo(RefusalCause.OTHER);
        assertThat(RefusalCause.of("the group does not exist")).isEqualTo(RefusalCause.OTHER);
    }
}
