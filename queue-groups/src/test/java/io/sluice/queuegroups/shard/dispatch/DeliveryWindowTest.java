package io.sluice.queuegroups.shard.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class DeliveryWindowTest {
    private final List<Runnable> receipts = new ArrayList<>();
    private boolean contended;
    private final DeliveryWindow window = new DeliveryWindow(() -> contended, receipts::add);

    @Test
    void aWindowThatShrinksBelowWhatWasSentAsksForAReceipt() {
        window.sent(DeliveryWindow.CONTENDED_BYTES);
        contended = true;
        assertThat(receipts).isEmpty();
        assertThat(window.maySend()).as("no receipt would open it again").isTrue();

        window.sent(1);
        assertThat(window.maySend()).isFalse();
        receipts.forEach(Runnable::run);
        assertThat(window.maySend()).isTrue();
    }
}
