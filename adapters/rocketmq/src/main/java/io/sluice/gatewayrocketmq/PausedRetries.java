package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.wire.StoredForm;
import io.sluice.protocol.QueueOption;
import io.sluice.tenantmanager.api.Directory;
import io.sluice.tenantmanager.api.QueueView;
import java.nio.ByteBuffer;

/**
 * Stops one read of a retry topic before the first message whose own topic is paused. That message would otherwise use
 * up its retries during the pause. Safe for any thread.
 */
final class PausedRetries {
    private final Directory directory;
    private final long tenantId;
    private final String home;
    private volatile boolean stopped;

    PausedRetries(Directory directory, long tenantId, String home) {
        this.directory = directory;
        this.tenantId = tenantId;
        this.home = home;
    }

    /** Returns whether the read must stop before this message. */
    boolean stopsAt(ByteBuffer messages, int at) {
        QueueView origin = Topics.queueNamed(directory, tenantId, home, StoredForm.retryTopic(messages, at));
        stopped = origin != null && origin.options().get(QueueOption.PAUSED);
        return stopped;
    }

    boolean hasStopped() {
        return stopped;
    }
}
