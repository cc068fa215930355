package io.sluice.gateway;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoEventLoopGroup;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * An event loop that returns to its sockets after a few rounds of tasks. A round runs the tasks that wait at its start.
 *
 * <p>Netty's own loop runs tasks until none is left, for up to a second. While other threads keep adding tasks for a
 * busy tenant, it reads from no client.
 */
final class FairEventLoop extends SingleThreadIoEventLoop {
    /** Enough for an effect to pass its group's verticle, the event bus and its session, and to be flushed. */
    static final int ROUNDS = 4;

    private int roundsLeft;
    private int tasksLeft;

    private FairEventLoop(IoEventLoopGroup parent, Executor executor, IoHandlerFactory io) {
        super(parent, executor, io);
    }

    static EventLoopGroup group(int loopCount, ThreadFactory threads, IoHandlerFactory handlers) {
        return new MultiThreadIoEventLoopGroup(loopCount, threads, handlers) {
            @Override
            protected IoEventLoop newChild(Executor executor, IoHandlerFactory io, Object... unused) {
                return new FairEventLoop(this, executor, io);
            }
        };
    }

    @Override
    protected boolean runAllTasks(long timeoutNs) {
        roundsLeft = ROUNDS;
        tasksLeft = 0;
        return super.runAllTasks(timeoutNs);
    }

    /** Netty calls it from the method above only; a loop that shuts down takes its last tasks without it. */
    @Override
    protected @Nullable Runnable pollTask() {
        if (tasksLeft <= 0) {
            if (roundsLeft == 0) {
                return null;
            }
            roundsLeft--;
            tasksLeft = pendingTasks();
        }
        tasksLeft--;
        return super.pollTask();
    }
}
