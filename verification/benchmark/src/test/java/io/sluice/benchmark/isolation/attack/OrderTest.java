package io.sluice.benchmark.isolation.attack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class OrderTest {
    @Test
    void theAttackersReadWhatTheyWereTold() {
        Order order = new Order(
                List.of("half-frames"),
                List.of("127.0.0.1:1"),
                List.of("http://127.0.0.1:2"),
                Map.of("kafka", List.of("127.0.0.1:3")),
                "token",
                "victim",
                List.of(new Order.Hostile("hostile0", "slk_0")),
                20);
        assertThat(Order.decode(order.encode())).isEqualTo(order);
    }

    @Test
    void anUnknownAttackIsRefusedWithTheNamesOfAll() {
        assertThatThrownBy(() -> AttackKind.of("flod"))
                .hasMessageContaining("'flod'")
                .hasMessageContaining("half-frames");
        for (AttackKind kind : AttackKind.values()) {
            assertThat(AttackKind.of(kind.label())).isEqualTo(kind);
        }
    }
}
