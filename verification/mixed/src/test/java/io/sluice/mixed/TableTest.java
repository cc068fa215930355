package io.sluice.mixed;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Routes;
import io.sluice.mixed.table.Table;
import java.util.List;
import org.junit.jupiter.api.Test;

final class TableTest {
    private final Table table = new Table();

    @Test
    void eachChangingRouteIsInTheTableOrExcused() {
        List<String> missing = new Routes()
                .changing().stream().filter(id -> !table.names().contains(id)).toList();

        assertThat(missing)
                .as("add a row for each changing route of openapi.yaml, or a reason to Table.EXCUSED")
                .containsExactlyInAnyOrderElementsOf(Table.EXCUSED.keySet());
    }

    @Test
    void eachRowIsDrawn() {
        assertThat(table.draw(1, 20_000).stream().map(Operation::name).distinct())
                .containsExactlyInAnyOrderElementsOf(table.names());
    }

    @Test
    void aSeedGivesTheSameOperationsWhichTheirPrintedFormRepeats() {
        List<String> printed =
                table.draw(7, 500).stream().map(Operation::toString).toList();

        assertThat(printed.stream().map(Operation::parse).toList()).isEqualTo(table.draw(7, 500));
    }
}
