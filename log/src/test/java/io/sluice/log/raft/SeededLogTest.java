package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.log.LogNodes;
import io.sluice.log.api.LogMembers;
import io.sluice.log.api.LogSeed;
import io.sluice.testsupport.Eventually;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SeededLogTest {
    @TempDir
    Path folder;

    @Test
    void aMajorityElectsALeaderAndAVoterAndALearnerFollow() throws Exception {
        LogMembers members = new LogMembers(List.of("n1", "n2", "n3"), List.of("n4"));
        List<Path> folders = Stream.of("n1", "n2", "n3", "n4")
                .map(id -> folder.resolve(id).resolve(LoopbackNodes.LOG))
                .toList();
        try (LogSeed seed = LogNodes.seed(folders, members, 1 << 20)) {
            seed.append(StandardCharsets.UTF_8.encode("seeded"));
            seed.finish();
        }

        try (LoopbackNodes nodes = new LoopbackNodes(folder, 4, members)) {
            nodes.startAll("n1", "n2", "n4");
            nodes.append("appended");

            for (String id : List.of("n1", "n2", "n4")) {
                Eventually.holds(id + " applies", () -> nodes.applied(id).contains("appended"));
                assertThat(nodes.applied(id)).startsWith("seeded", "appended");
            }
            assertThat(nodes.fatal).isEmpty();
        }
    }
}
