package io.sluice.jet;

import com.hazelcast.jet.RestartableException;
import com.hazelcast.jet.function.RunnableEx;
import io.sluice.client.ClientOptions;
import io.sluice.client.PublishRejectedException;
import io.sluice.client.SluiceClient;
import io.sluice.client.SluiceException;
import io.sluice.protocol.ErrorCode;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A processor's client, which connects when it is first needed. <em>Confined to:</em> the processor's thread. */
final class MemberClient {
    private static final long RESTART_PAUSE_NS = TimeUnit.SECONDS.toNanos(2);

    private final Supplier<ClientOptions.Builder> options;
    private @Nullable SluiceClient client;

    MemberClient(Supplier<ClientOptions.Builder> options) {
        this.options = options;
    }

    SluiceClient get() {
        if (client == null) {
            client = SluiceClient.connect(options.get().build());
        }
        return client;
    }

    /** Runs a step. A failure that may pass restarts the job from its last snapshot; any other one ends it. */
    static void restartable(RunnableEx step) {
        try {
            step.run();
        } catch (SluiceException e) {
            throw classified(e.code(), e);
        } catch (CompletionException e) {
            if (e.getCause() instanceof PublishRejectedException rejected) {
                throw classified(rejected.code(), e);
            }
            throw e.getCause() instanceof TimeoutException ? classified(ErrorCode.UNAVAILABLE, e) : e;
        }
    }

    private static RuntimeException classified(ErrorCode code, RuntimeException failure) {
        if (!code.retryable()
                && !Set.of(ErrorCode.CONFLICT, ErrorCode.ALREADY_EXISTS, ErrorCode.QUOTA_EXCEEDED)
                        .contains(code)) {
            return failure;
        }
        LockSupport.parkNanos(RESTART_PAUSE_NS);
        return new RestartableException("waiting for Sluice: " + failure.getMessage());
    }

    void close() {
        if (client != null) {
            client.close();
        }
    }
}
