package io.sluice.tenantmanager.control.command;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.QueueAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The control commands by which tenants share streams. The stream's tenant makes an <em>offer</em> to another tenant,
 * the <em>reader</em>. The reader accepts it by creating a <em>link</em>, which copies the stream into one of the
 * reader's queues.
 */
public sealed interface ShareCommand extends ControlCommand {
    String tenant();

    @Override
    default int since() {
        return FormatFeature.SHARING.since();
    }

    /**
     * The first and end offsets of a stream's partitions, read just before the command was appended to the control log.
     * They decide where a link starts.
     *
     * @param streamId the queue id of partition 0
     * @param ends the offsets that the next messages get
     */
    record Extent(long streamId, List<Long> firsts, List<Long> ends) {}

    /** Offers a stream, or changes the terms of its offer. A link that waits for the offer starts. */
    record PutOffer(
            String tenant,
            String group,
            String queue,
            String reader,
            @Nullable String filter,
            @Nullable Boolean history,
            @Nullable Extent extent)
            implements ShareCommand {
        @Override
        public String action() {
            return "put offer";
        }

        @Override
        public String target() {
            return tenant + ":" + group + "/" + queue;
        }
    }

    record RevokeOffer(String tenant, String group, String queue, String reader) implements ShareCommand {
        @Override
        public String action() {
            return "revoke offer";
        }

        @Override
        public String target() {
            return tenant + ":" + group + "/" + queue;
        }
    }

    /**
     * Accepts an offer into a queue.
     *
     * @param source the offered stream
     * @param into the target
     * @param waits whether the link is also created if there is no such offer yet
     */
    record PutLink(
            String tenant,
            String owner,
            QueueAddress source,
            QueueAddress into,
            boolean waits,
            @Nullable Extent extent) implements ShareCommand {
        /** Returns the name of the link. */
        public String link() {
            return owner + ":" + source;
        }

        @Override
        public String action() {
            return "put link";
        }

        @Override
        public String target() {
            return tenant + ":" + link();
        }
    }

    /** @param link as {@code OWNER:GROUP/QUEUE} */
    record RemoveLink(String tenant, String link) implements ShareCommand {
        @Override
        public String action() {
            return "remove link";
        }

        @Override
        public String target() {
            return tenant + ":" + link;
        }
    }
}
