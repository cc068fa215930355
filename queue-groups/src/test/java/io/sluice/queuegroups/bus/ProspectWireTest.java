package io.sluice.queuegroups.bus;

import static io.sluice.queuegroups.bus.WireTest.registered;
import static io.sluice.queuegroups.bus.WireTest.roundTrip;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.ForwardProspect;
import io.sluice.queuegroups.api.ShardQuestion;
import org.junit.jupiter.api.Test;

class ProspectWireTest {
    @Test
    void theProspectOfAForwardCrossesTheBus() {
        ShardAsk sent = new ShardAsk.Asking(ShardQuestion.FORWARD_PROSPECT, new ForwardProspect.Query(1, 2, 3, 4));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        ForwardProspect prospect = new ForwardProspect(ForwardProspect.State.ROOM, 1, 2);
        assertThat(roundTrip(registered("sluice.forward-prospect"), prospect)).isEqualTo(prospect);
    }
}
