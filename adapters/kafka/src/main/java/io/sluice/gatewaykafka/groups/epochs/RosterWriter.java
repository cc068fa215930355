package io.sluice.gatewaykafka.groups.epochs;

import io.sluice.gatewaykafka.groups.members.GroupMembership;
import io.sluice.protocol.ConsumerGroupEntries;
import io.sluice.protocol.PresenceState;
import io.sluice.queuegroups.api.sessionstate.StoredConsumerGroup;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stores the changes of a roster, one write at a time.
 *
 * <p><em>Invariants:</em> either the store has each partition that a client was allowed to use, or its head counts
 * members that have no entry. A roster that does not fit is stored in the second way.
 */
final class RosterWriter {
    /**
     * A coordinator responds only for this time after a write, since another coordinator may have claimed the group
     * meanwhile.
     */
    static final int LEASE_MS = 5_000;

    /** The part of {@link ConsumerGroupEntries#MAX_BYTES} that remains beside the offsets and a long group id. */
    private static final int MAX_BYTES = 960 << 10;

    private static final int RETRY_MS = 30_000;

    private final EpochHost host;
    private final EpochRoster roster;
    private final Map<String, Integer> entryBytes = new HashMap<>();
    private long totalBytes;
    private Content content;
    private long nowMs;
    private long leaseEndMs;
    private long retryMs;
    private Future<Void> current = Future.succeededFuture();
    private @Nullable Promise<Void> next;

    /** The kind of entries that the store contains. */
    private enum Content {
        /** The entries of another coordinator or protocol, which the first change replaces. */
        INHERITED,
        /** The members of a classic group, which the roster has taken over. */
        CLASSIC,
        /** Entries that another coordinator has left incomplete. */
        TORN,
        MEMBERS,
        ONLY_HEAD
    }

    /** @param adopted whether the roster was taken over from a classic group */
    RosterWriter(EpochHost host, EpochRoster roster, boolean adopted) {
        this.host = host;
        this.roster = roster;
        this.content = roster.hasUnknownOwners ? Content.TORN : adopted ? Content.CLASSIC : Content.INHERITED;
    }

    /** Completes when the roster is stored as it is now. */
    Future<Void> stored() {
        return next == null && !roster.hasChanged() && nowMs < leaseEndMs ? current : enqueue();
    }

    void pass(long elapsedMs) {
        nowMs += elapsedMs;
        if (roster.hasChanged() || mayRetry() || content == Content.TORN) {
            enqueue();
        }
    }

    boolean isBusy() {
        return !current.isComplete() || next != null;
    }

    private boolean mayRetry() {
        return content == Content.ONLY_HEAD && !roster.hasUnknownOwners && nowMs >= retryMs;
    }

    private Future<Void> enqueue() {
        if (next != null) {
            return next.future();
        }
        Promise<Void> done = Promise.promise();
        next = done;
        current.onComplete(former -> {
            next = null;
            current = done.future();
            leaseEndMs = nowMs + LEASE_MS;
            Future<Void> written = former.succeeded() ? write() : Future.failedFuture(former.cause());
            written.onFailure(cause -> host.resign()).onComplete(done);
        });
        return done.future();
    }

    private Future<Void> write() {
        ConsumerGroupEntries.Head head = roster.head();
        Content before = content;
        if (before == Content.TORN) {
            content = Content.ONLY_HEAD;
            roster.forgetChanges();
            return voidEntries(head).compose(done -> host.replace(head, Map.of()));
        } else if (!roster.hasChanged() && !mayRetry()) {
            return host.write(Map.of());
        } else if (before == Content.ONLY_HEAD && !mayRetry()) {
            roster.forgetChanges();
            return host.replace(head, Map.of());
        }
        Map<String, String> entries = encode(
                before == Content.MEMBERS
                        ? EpochEntries.of(host, roster, roster.changedMembers, roster.changedInterests)
                        : EpochEntries.of(host, roster, roster.byId.keySet(), roster.interests.keySet()));
        roster.forgetChanges();
        if (entries == null) {
            return before == Content.CLASSIC
                    ? voidEntries(head).compose(done -> writeOnlyHead(head))
                    : writeOnlyHead(head);
        }
        content = Content.MEMBERS;
        Future<Void> written = switch (before) {
            case INHERITED -> host.replace(head, entries);
            case CLASSIC -> host.replaceClassic(head, entries);
            // With an older head, a subset of the members could be mistaken for all of them.
            case ONLY_HEAD, TORN -> host.replace(head, Map.of()).compose(done -> host.write(entries));
            case MEMBERS -> {
                entries.putAll(StoredConsumerGroup.newHead(head));
                yield host.write(entries);
            }
        };
        return written.recover(cause -> voidEntries(head).compose(done -> writeOnlyHead(head)));
    }

    /** Returns the encoded entries, or null if they do not fit. */
    private @Nullable Map<String, String> encode(Map<String, Supplier<String>> changed) {
        changed.keySet().forEach(name -> totalBytes -= Objects.requireNonNullElse(entryBytes.remove(name), 0));
        Map<String, String> entries = new LinkedHashMap<>();
        for (Map.Entry<String, Supplier<String>> each : changed.entrySet()) {
            String value = each.getValue().get();
            int bytes = PresenceState.entryBytes(each.getKey(), value);
            totalBytes += bytes;
            if (bytes > ConsumerGroupEntries.MAX_CHANGE_BYTES || totalBytes > MAX_BYTES) {
                return null;
            } else if (bytes > 0) {
                entryBytes.put(each.getKey(), bytes);
            }
            entries.put(each.getKey(), value);
        }
        return entries;
    }

    /**
     * Invalidates the stored member entries, by writing a head with a member count that they cannot have. After a
     * failed write, the stored head may count fewer members than there are entries. While those entries are removed,
     * the remaining ones must not be mistaken for a complete roster.
     */
    private Future<Void> voidEntries(ConsumerGroupEntries.Head head) {
        ConsumerGroupEntries.Head unmatched = new ConsumerGroupEntries.Head(
                head.generation(), 2 * GroupMembership.MAX_MEMBERS + 1, head.protocolType());
        return host.write(StoredConsumerGroup.newHead(unmatched));
    }

    private Future<Void> writeOnlyHead(ConsumerGroupEntries.Head head) {
        content = Content.ONLY_HEAD;
        retryMs = nowMs + RETRY_MS;
        entryBytes.clear();
        totalBytes = 0;
        return host.replace(head, Map.of())
                .onSuccess(done -> host.report("cannot store its members within its size or heap"
                        + " limit, so a change of its coordinator will"
                        + " pause it for a session timeout"));
    }
}
