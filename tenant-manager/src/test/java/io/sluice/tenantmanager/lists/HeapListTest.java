package io.sluice.tenantmanager.lists;

import static org.assertj.core.api.Assertions.assertThat;

import io.vertx.core.json.JsonObject;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapListTest {
    @Test
    void theRoomForABacklogIsThatOfTheFullestNodeThatHoldsIt() {
        assertThat(HeapList.backlogRoomBytes(List.of(node(0, 900), node(5, 300), node(7, 200), node(0, 100))))
                .isEqualTo(200);
        assertThat(HeapList.backlogRoomBytes(List.of(node(0, 900), node(0, 100))))
                .isEqualTo(100);
    }

    private static JsonObject node(long heldBytes, long roomBytes) {
        return JsonObject.of("uses", JsonObject.of("backlog", heldBytes), "room", JsonObject.of("backlog", roomBytes));
    }
}
