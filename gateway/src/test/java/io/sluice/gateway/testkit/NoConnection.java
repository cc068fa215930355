package io.sluice.gateway.testkit;

import io.sluice.gateway.spi.BatchThrottle;
import io.sluice.gateway.spi.ClientConnection;
import io.sluice.gateway.spi.ConsumerControl;
import io.sluice.gateway.spi.HeapCharge;
import io.sluice.gateway.spi.Hold;
import io.sluice.gateway.spi.Login;
import io.sluice.gateway.spi.Operations;
import io.sluice.gateway.spi.PublishRules;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.metrics.IgnoredSetting;
import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.api.Verdict;
import java.util.Optional;
import java.util.function.Consumer;

/** A connection without a session or limits, for tests of what stands before the core. */
public abstract class NoConnection implements ClientConnection {
    @Override
    public void open(Login login) {}

    @Override
    public int silenceMs(int heartbeatMs) {
        return 0;
    }

    @Override
    public void received(int bytes) {}

    @Override
    public void countRejected(ErrorCode code, int count) {}

    @Override
    public void run(Consumer<Operations> task) {}

    @Override
    public void answerHeartbeat() {}

    @Override
    public void reportIgnored(IgnoredSetting setting, String queue) {}

    @Override
    public void nameClient(String name) {}

    @Override
    public void logOut() {}

    @Override
    public void broken(String problem) {}

    @Override
    public void overloaded() {}

    @Override
    public void writable() {}

    @Override
    public void sendingAway() {}

    @Override
    public void leaving() {}

    @Override
    public void closed() {}

    @Override
    public int maxMessageBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    public void permitSilence(int silenceMs) {}

    @Override
    public Verdict renew(String secret) {
        throw noSession();
    }

    @Override
    public long loginLeftMs() {
        return 0;
    }

    @Override
    public Principal principal() {
        return null;
    }

    @Override
    public TenantView tenant() {
        return null;
    }

    @Override
    public PublishRules publishRules() {
        return null;
    }

    @Override
    public long operationsPauseMs() {
        return 0;
    }

    @Override
    public BatchThrottle batchThrottle() {
        return null;
    }

    @Override
    public StreamReader streams() {
        throw noSession();
    }

    @Override
    public Optional<ConsumerControl> consumer(int handle) {
        return Optional.empty();
    }

    @Override
    public long sessionStateIn(String group) {
        return 0;
    }

    @Override
    public BatchLimit batchLimit() {
        return new BatchLimit(Long.MAX_VALUE, Long.MAX_VALUE);
    }

    @Override
    public long msSinceHeldBack() {
        return 0;
    }

    @Override
    public Hold publishHold() {
        return null;
    }

    @Override
    public int firstPrefetch(int wantedCount) {
        return 1;
    }

    @Override
    public HeapCharge heap() {
        throw noSession();
    }

    @Override
    public HeapCharge unackedHeap() {
        throw noSession();
    }

    private static IllegalStateException noSession() {
        return new IllegalStateException("the client has not logged in");
    }

    @Override
    public boolean expectLargeLogin(int bytes) {
        return false;
    }
}
