package io.sluice.gatewayrocketmq;

import io.sluice.gatewayrocketmq.wire.Declined;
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
        String topic = StoredForm.retryTopic(messages, at);
        stopped = !topic.isEmpty() && isPaused(topic);
        return stopped;
    }

    boolean hasStopped() {
        return stopped;
    }

    private boolean isPaused(String topic) {
        try {
            QueueView queue = directory.queuesOf(tenantId, home).get(Topics.queueOf(topic));
            return queue != null && queue.options().get(QueueOption.PAUSED);
        } catch (Declined invalidName) {
            // A client can set the property to any text.
            return false;
        }
    }
}
