package io.sluice.queuegroups.machine.subscription;

import io.sluice.queuegroups.api.ClientTags;
import io.sluice.queuegroups.api.ShardEvent.Resumed.Held;
import io.sluice.queuegroups.api.command.AttachConsumerCommand;
import java.util.ArrayList;
import java.util.List;

/**
 * Records the client tags of a part's messages, so that a merged consumer can resume on another gateway.
 *
 * <p>A merged consumer reads all partitions of a queue, through one <em>part</em> in each. Its gateway gives the
 * messages of all parts new tags in one sequence, the <em>client tags</em>. Each {@link Lease} stores the client tag of
 * its first message.
 */
final class PartTags {
    private PartTags() {}

    /**
     * Marks the subscriber as a part, and stores the client tags in its leases. Ignores tags that are not checked out,
     * and stops at the first range that does not ascend.
     */
    static void store(Subscriber subscriber, CheckedOutMessages checkedOut, List<ClientTags> sent) {
        subscriber.becomePart();
        long lastTag = 0;
        for (ClientTags tags : sent) {
            if (tags.firstTag() <= lastTag) {
                return;
            }
            lastTag = tags.lastTag();
            long shift = tags.clientTag() - tags.firstTag();
            checkedOut.replace(
                    subscriber, tags.firstTag(), lastTag, lease -> lease.withClientTag(lease.firstTag() + shift));
        }
    }

    /**
     * Prepares a part's leases for a resume. The longest prefix of messages that the client is known to have keeps its
     * client tags. The other messages will get new ones, and count as delivered again if the client may have seen them.
     */
    static void continueAfter(Subscriber subscriber, CheckedOutMessages checkedOut, AttachConsumerCommand attach) {
        store(subscriber, checkedOut, attach.received());
        long lastRetainedTag = 0;
        long seenTag = 0;
        boolean complete = true;
        for (Lease lease : subscriber.leases()) {
            long count = receivedCount(lease, attach.lastTag());
            seenTag = count > 0 ? lease.firstTag() + count - 1 : seenTag;
            lastRetainedTag = complete ? seenTag : lastRetainedTag;
            complete &= count == lease.run().count();
        }
        if (!attach.received().isEmpty()) {
            // A gateway sends the messages of a partition in the order of their tags.
            seenTag = Math.max(seenTag, attach.received().get(0).firstTag() - 1);
        }
        checkedOut.replace(subscriber, lastRetainedTag + 1, seenTag, PartTags::redelivered);
        boolean doubtful = attach.kind() == AttachConsumerCommand.Kind.DOUBTFUL_PART;
        checkedOut.replace(
                subscriber,
                seenTag + 1,
                subscriber.lastTag(),
                lease -> doubtful && lease.clientTag() == 0 ? redelivered(lease) : lease.withClientTag(0));
    }

    /** Returns how many messages of the lease have a client tag up to the given one. */
    private static long receivedCount(Lease lease, long lastClientTag) {
        return lease.clientTag() == 0 || lease.clientTag() > lastClientTag
                ? 0
                : Math.min(lease.run().count(), lastClientTag - lease.clientTag() + 1);
    }

    /** Returns the lease without its client tag, and with one more delivery. */
    private static Lease redelivered(Lease lease) {
        return lease.withClientTag(0).withAttempts(lease.attempts().delivered());
    }

    /** Describes the subscriber's leases up to the first one that has no client tag. */
    static List<Held> describeReceived(Subscriber subscriber) {
        List<Held> received = new ArrayList<>();
        for (Lease lease : subscriber.leases()) {
            if (lease.clientTag() == 0) {
                break;
            }
            ClientTags tags = new ClientTags(lease.firstTag(), lease.run().count(), lease.clientTag());
            received.add(new Held(
                    tags,
                    lease.run().key(),
                    lease.run().bytes(),
                    lease.attempts().failures() > 0));
        }
        return received;
    }
}
