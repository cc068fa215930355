package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.alipay.sofa.jraft.entity.PeerId;
import io.sluice.log.segment.SmallFile;
import io.sluice.log.spi.FileLayer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RaftMetaFileTest {
    @Test
    void savesNoVoteAfterItsLogHasClosed(@TempDir Path folder) {
        Path file = folder.resolve("vote");
        RaftMetaFile votes = new RaftMetaFile(
                new SmallFile(FileLayer.disk(), file), new FatalErrorReporter("shard-0", (log, cause) -> {}));
        votes.shutdown();

        assertThat(votes.setVotedFor(new PeerId("n2", 1))).isFalse();
        assertThat(file).doesNotExist();
    }
}
