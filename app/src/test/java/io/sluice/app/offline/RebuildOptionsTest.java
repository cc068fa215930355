package io.sluice.app.offline;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sluice.app.cluster.Membership;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RebuildOptionsTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "a|then a new directory",
                "a b --nodes n1,n2|two nodes",
                "a b --nodes=n1,n1,n2|twice",
                "a b --nodes ../x|not a node id",
                "a b --replicas 0|1 to 7",
                "a b --secret|needs a value",
                "a b --secret c --new-secret|either",
                "a b --accept-loss|neither a directory nor an option"
            })
    void namesTheMistake(String line, String text) {
        assertThatThrownBy(() -> RebuildOptions.parse("restore", List.of(line.split(" "))))
                .hasMessageContaining(text);
    }

    @Test
    void theFolderOfALoneNodeIsRefusedInAClusterWithTheOptionsThatGrowIt() {
        assertThatThrownBy(() -> new Membership("n1", List.of("n1", "n2", "n3")).requireFits(List.of("n1")))
                .hasMessageContaining("restore DIR NEW --secret FILE --nodes n1,n2,n3");
    }
}
