package io.sluice.gateway.spi;

import io.sluice.tenantmanager.api.LinkView;
import io.vertx.core.Future;
import java.nio.ByteBuffer;

/**
 * Copies what a protocol stores beside its messages, such as their schemas, for the links that copy those messages to
 * another tenant. Each future must complete within a limited time. After a {@link Refusal}, the link shows the reason to
 * its reader, and tries again. <em>Confined to:</em> one event loop.
 */
public interface LinkAttachments {
    /**
     * Called before a link stores messages in its target.
     *
     * @param messages in wire form; valid only during the call
     */
    Future<Void> copyFor(LinkView link, ByteBuffer messages);
}
