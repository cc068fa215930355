package io.sluice.gatewaymqtt;

import io.sluice.protocol.QueueOption;
import io.sluice.queuegroups.api.sessionstate.StoredMqttSession;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.TopicRules;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The filters that a session has last unsubscribed. The shard adds no messages for them, but those that already wait in
 * the {@link SessionStream} still need a filter's QoS and options.
 */
final class RemovedFilters {
    /** The marks of QoS 2 need the rest of a session state. */
    private static final int MAX_BYTES = 12_000;

    private static final int ENTRY_BYTES = 30;

    private final SessionContext context;
    private final TreeMap<Long, SessionFilter> byNumber = new TreeMap<>();

    /** Most sessions never need it. */
    private @Nullable FilterTable table;

    RemovedFilters(SessionContext context) {
        this.context = context;
    }

    void restore(StoredMqttSession stored) {
        stored.readUnsubscribed(each -> {
            SessionFilter filter = new SessionFilter(context, each.filter());
            filter.removalNumber = each.number();
            filter.options = each.options();
            if (filter.problem() == null && byNumber.putIfAbsent(filter.removalNumber, filter) == null) {
                table().add(filter);
            }
        });
    }

    private FilterTable table() {
        if (table == null) {
            table = new FilterTable(context.link().core.heap());
        }
        return table;
    }

    boolean isEmpty() {
        return byNumber.isEmpty();
    }

    /** Remembers a filter, if need be in place of the oldest ones. Returns the changes to the stored state. */
    Map<String, String> add(SessionFilter filter) {
        // A filter of QoS 0 only serves to overrule older ones.
        if (filter.qos() == 0 && isEmpty() || !isEnabled() || table().refusal(filter) != null) {
            return Map.of();
        }
        filter.removalNumber = isEmpty() ? 1 : byNumber.lastKey() + 1;
        SessionFilter same = table().get(filter.text);
        if (same != null) {
            forget(same);
        }
        byNumber.put(filter.removalNumber, filter);
        table().add(filter);
        Map<String, String> changes =
                new HashMap<>(StoredMqttSession.unsubscribed(filter.text, filter.removalNumber, filter.options));
        while (table().bytes(ENTRY_BYTES) > MAX_BYTES) {
            SessionFilter oldest = byNumber.firstEntry().getValue();
            forget(oldest);
            changes.putAll(StoredMqttSession.unsubscribedRemoval(oldest.text));
        }
        return context.isKept() ? changes : Map.of();
    }

    private void forget(SessionFilter filter) {
        byNumber.remove(filter.removalNumber);
        table().remove(filter);
    }

    /** Clients of a queue with the rules of format 3 may rely on UNSUBSCRIBE to drop messages. */
    private boolean isEnabled() {
        QueueView topics =
                context.link().loop.directory.queue(context.access().principal.tenantId(), TopicRules.QUEUE);
        return topics != null
                && topics.options().get(QueueOption.ABSENT_SESSIONS).equals("bound");
    }

    /** The matching filter that was removed last, unless it has QoS 0 or the key may no longer read it. */
    List<SessionFilter> matching(String topic) {
        return table().matching(topic).stream()
                .max(Comparator.comparingLong(filter -> filter.removalNumber))
                .filter(filter -> filter.qos() > 0 && context.access().maySubscribe(filter))
                .stream()
                .toList();
    }
}
