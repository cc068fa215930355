package io.sluice.log.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class MachineAdapterTest {
    @Test
    void theLogLeadsBeforeItsMachineIsTold() {
        ListMachine machine = new ListMachine();
        MachineAdapter adapter = new MachineAdapter("n1", machine, null, null, null, new RunningCalls());
        List<Object> seen = new ArrayList<>();
        machine.whenLeading = () -> seen.addAll(List.of(adapter.leadingTerm(), adapter.leader()));

        adapter.onLeaderStart(7);

        assertThat(seen).containsExactly(7L, "n1");
    }
}
