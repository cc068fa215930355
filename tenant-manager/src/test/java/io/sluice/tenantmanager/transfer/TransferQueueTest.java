package io.sluice.tenantmanager.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class TransferQueueTest {
    private final TransferQueue queue = new TransferQueue(1, 60_000);
    private final Semaphore memory = new Semaphore(0);

    private boolean takeMemory() throws IOException {
        if (!memory.tryAcquire()) {
            throw TransferRefused.noMemory("no memory");
        }
        return true;
    }

    @Test
    void transfersGetMemoryInOrderAndOneWithoutAClientLeaves() throws Exception {
        TransferQueue.Ticket abandoned = queue.enter(() -> {
            throw new IOException("disconnected");
        });
        assertThatThrownBy(() -> abandoned.awaitMemory(this::takeMemory)).hasMessage("disconnected");
        List<FutureTask<Boolean>> transfers = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            CountDownLatch waits = new CountDownLatch(1);
            transfers.add(new FutureTask<>(() -> queue.enter(waits::countDown).awaitMemory(this::takeMemory)));
            new Thread(transfers.get(i)).start();
            assertThat(waits.await(60, TimeUnit.SECONDS)).isTrue();
        }

        for (FutureTask<Boolean> transfer : transfers) {
            memory.release();
            assertThat(transfer.get(60, TimeUnit.SECONDS)).isTrue();
        }
    }
}
