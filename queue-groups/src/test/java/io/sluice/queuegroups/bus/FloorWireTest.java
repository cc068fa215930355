package io.sluice.queuegroups.bus;

import static io.sluice.queuegroups.bus.WireTest.registered;
import static io.sluice.queuegroups.bus.WireTest.roundTrip;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.queuegroups.api.GroupFloor;
import io.sluice.queuegroups.api.NeededFloors;
import io.sluice.queuegroups.api.PlacedFloors;
import io.sluice.queuegroups.api.ShardQuestion;
import java.util.List;
import org.junit.jupiter.api.Test;

class FloorWireTest {
    private static final GroupFloor FLOOR = new GroupFloor(3, "g");

    @Test
    void neededFloorsCrossTheBus() {
        var topics = List.of(new NeededFloors.Topic(-1, 2));
        ShardAsk sent = new ShardAsk.Asking(ShardQuestion.NEEDED_FLOORS, new NeededFloors.Query(1, "é", "a", topics));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        var page = new NeededFloors(4, List.of(new NeededFloors.Row(new NeededFloors.Partition(-1, 1), FLOOR)), "b");
        assertThat(roundTrip(registered("sluice.needed-floors"), page)).isEqualTo(page);
    }

    @Test
    void placedFloorsCrossTheBus() {
        ShardAsk sent = new ShardAsk.Asking(ShardQuestion.PLACED_FLOORS, new PlacedFloors.Query(1, List.of(2L)));
        assertThat(roundTrip(new AskWire(), sent)).isEqualTo(sent);
        var placed = new PlacedFloors(List.of(new PlacedFloors.Row(2, FLOOR, true)));
        assertThat(roundTrip(registered("sluice.placed-floors"), placed)).isEqualTo(placed);
    }
}
