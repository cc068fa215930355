package io.sluice.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class CallbacksTest {
    private final Set<String> threads = ConcurrentHashMap.newKeySet();

    @Test
    void aConsumerThatIsAlwaysBusyDoesNotTakeAThreadForEachTask() throws Exception {
        try (Callbacks callbacks = new Callbacks("test", ClientListener.NONE)) {
            SerialExecutor consumer = callbacks.serial(false);
            for (int i = 0; i < 2_000; i++) {
                CountDownLatch done = new CountDownLatch(1);
                consumer.execute(() -> {
                    threads.add(Thread.currentThread().getName());
                    done.countDown();
                });
                assertThat(done.await(10, TimeUnit.SECONDS)).isTrue();
            }
        }
        assertThat(threads).hasSizeLessThan(32);
    }

    @Test
    void aClientWithoutAListenerStartsNoThreadWhenItReconnects() {
        try (Callbacks callbacks = new Callbacks("unheard", ClientListener.NONE)) {
            callbacks.state(ClientState.RECONNECTING);
            callbacks.error(new IllegalStateException("the connection is lost"));

            assertThat(Thread.getAllStackTraces().keySet())
                    .noneMatch(thread -> thread.getName().startsWith("sluice-unheard-"));
        }
    }

    @Test
    void handlersThatWaitForEachOtherAllRun() throws Exception {
        int consumers = 300;
        CountDownLatch begun = new CountDownLatch(consumers);
        CountDownLatch done = new CountDownLatch(consumers);
        try (Callbacks callbacks = new Callbacks("test", ClientListener.NONE)) {
            for (int i = 0; i < consumers; i++) {
                callbacks.serial(false).execute(() -> {
                    begun.countDown();
                    awaitQuietly(begun);
                    done.countDown();
                });
            }
            assertThat(done.await(20, TimeUnit.SECONDS)).isTrue();
        }
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
