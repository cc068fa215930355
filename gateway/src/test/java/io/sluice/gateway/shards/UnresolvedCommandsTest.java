package io.sluice.gateway.shards;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.queuegroups.api.command.SkipSequencesCommand;
import org.junit.jupiter.api.Test;

class UnresolvedCommandsTest {
    private final UnresolvedCommands unresolved = new UnresolvedCommands();

    private void add(long sequence) {
        var skip = new SkipSequencesCommand(1, sequence, sequence, ErrorCode.INTERNAL, "");
        unresolved.add(new UnresolvedCommands.Entry(sequence, sequence, 1, 0, skip.forGroup(1, 1)));
    }

    @Test
    void gapInAResendIsNoLossWheneverTheAnswerBeforeItComes() {
        unresolved.startAfter(4);
        add(5);
        unresolved.resolve(5, UnresolvedCommands.Entry::cost);
        add(9);
        add(12);
        assertThat(unresolved.resolvedSequence()).isEqualTo(8);
        unresolved.resolve(9, UnresolvedCommands.Entry::cost);
        assertThat(unresolved.resolvedSequence()).isEqualTo(11);
    }
}
