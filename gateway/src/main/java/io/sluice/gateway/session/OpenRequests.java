package io.sluice.gateway.session;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.frame.Failure;
import io.sluice.protocol.frame.Frame;

/** Bounds and paces the declarations, claims and changes of one session. <em>Confined to:</em> its event loop. */
final class OpenRequests {
    private static final int MAX_COUNT = 4096;
    private static final int OVERHEAD_BYTES = 512;
    private static final int RETRY_MS = 100;

    private final SessionScope scope;
    private int count;
    private long heldBytes;
    private boolean ended;

    OpenRequests(SessionScope scope) {
        this.scope = scope;
    }

    /** Charges a request to the connection's memory. Returns false if it was refused. */
    boolean open(int requestId, long bytes) {
        if (count >= MAX_COUNT) {
            scope.link.send(new Failure(
                    requestId,
                    ErrorCode.THROTTLED,
                    MAX_COUNT + " requests of this connection are open; wait for their answers",
                    RETRY_MS));
            return false;
        }
        count++;
        charge(OVERHEAD_BYTES + bytes);
        return true;
    }

    void answer(long bytes, Frame answer) {
        if (!ended) {
            count--;
            charge(-OVERHEAD_BYTES - bytes);
            scope.link.send(answer);
        }
    }

    private void charge(long bytes) {
        heldBytes += bytes;
        scope.peer.memory().received().add(bytes);
    }

    /** Counts an operation, and runs the task when the tenant's rate allows, unless the session has ended. */
    void paced(Runnable task) {
        scope.flow.operations.charge(1);
        afterPause(task);
    }

    /** The same for a task that is counted already. */
    void afterPause(Runnable task) {
        Runnable guarded = () -> {
            if (!ended) {
                task.run();
            }
        };

        if (!scope.flow.operations.holds(guarded)) {
            guarded.run();
        }
    }

    void end() {
        ended = true;
        charge(-heldBytes);
    }
}
