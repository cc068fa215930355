package io.sluice.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A timer that is due shows when a turn ends: Netty runs it after it has looked at its sockets. */
final class FairEventLoopTest {
    private final EventLoopGroup group = ClientTransport.best().implementation().eventLoopGroup(1, 1, Thread::new, 50);
    private final EventLoop loop = group.next();
    private final CompletableFuture<Integer> beforeNextTurn = new CompletableFuture<>();
    private int taskCount;

    @AfterEach
    void stop() {
        var unused = group.shutdownGracefully(0, 1, TimeUnit.SECONDS).syncUninterruptibly();
    }

    @Test
    void tasksThatKeepComingDoNotKeepTheLoopFromItsSockets() {
        loop.execute(() -> {
            var unused = loop.schedule(() -> beforeNextTurn.complete(taskCount), 0, TimeUnit.NANOSECONDS);
            loop.execute(this::again);
        });

        assertThat(beforeNextTurn.join()).isBetween(1, FairEventLoop.ROUNDS);
    }

    private void again() {
        if (++taskCount < 1_000) {
            loop.execute(this::again);
        }
    }
}
