package io.sluice.queuegroups.machine;

import static io.sluice.queuegroups.machine.Harness.GROUP;
import static io.sluice.queuegroups.machine.Harness.TENANT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.command.MessageRange;
import io.sluice.queuegroups.api.command.RaiseVersionCommand;
import io.sluice.queuegroups.api.command.RelocateCommand;
import io.sluice.queuegroups.api.command.SettleCommand;
import io.sluice.queuegroups.machine.store.LiveRun;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedRelocationTest {

    private static final long QUEUE = 10;

    @Test
    void oneRelocationServesQueuesThatShareAMessage() {
        Harness h = new Harness();
        h.apply(new RaiseVersionCommand(3).forShard());
        h.queue(11, QueueOptions.DEFAULT);
        h.queue(QUEUE, QueueOptions.DEFAULT.with(QueueOption.FORM, GroupForm.TOPIC), 11);
        Clients clients = new Clients(h);
        Clients.Taker discarding = clients.subscribe(QUEUE, 1);
        clients.subscribe(QUEUE, 1);
        clients.send(QUEUE, Harness.plain(5, 1));
        List<MessageRange> place = List.of(new MessageRange(h.index, 0, 1));
        discarding.settle(SettleCommand.Outcome.DISCARD, 5, 0);
        h.apply(new RelocateCommand(QUEUE, place, Messages.read(h.log, place), List.of(11L)).forGroup(TENANT, GROUP));
        assertThat(Harness.found(h.machine.groups().liveRuns(0, h.index, 1_000)))
                .extracting(LiveRun::index)
                .containsExactly(h.index, h.index);
    }
}
