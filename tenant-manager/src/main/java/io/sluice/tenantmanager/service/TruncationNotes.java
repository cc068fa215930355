package io.sluice.tenantmanager.service;

import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.QueueAdmin.Caller;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Puts on record which key deletes records of which stream. Kafka Streams does that twice a minute, and would displace
 * its tenant's other audit records. So a node notes each pair once a day. Safe for any thread.
 */
final class TruncationNotes {
    private static final long PERIOD_MS = TimeUnit.DAYS.toMillis(1);
    private static final int MOST_REMEMBERED = 2_048;
    private static final int MOST_NAMED = 10;

    private final ControlService control;
    private final Map<Act, Long> notedMs = new LinkedHashMap<>();

    private record Act(long tenantId, String who, String stream) {}

    TruncationNotes(ControlService control) {
        this.control = control;
    }

    /** Writes one record at most, and fails as {@link ControlService#propose} does. */
    Future<Void> note(Caller caller, Collection<QueueAddress> partitions) {
        String who = new Requester(caller.key(), caller.from()).who();
        List<Act> due = partitions.stream()
                .map(each -> Partitions.home(each.group()) + "/" + each.queue())
                .distinct()
                .map(stream -> new Act(caller.key().tenantId(), who, stream))
                .filter(this::isDue)
                .toList();
        if (due.isEmpty()) {
            return Future.succeededFuture();
        }
        List<Act> named = due.subList(0, Math.min(due.size(), MOST_NAMED));
        String details =
                "of " + String.join(", ", named.stream().map(Act::stream).toList())
                        + (due.size() > MOST_NAMED ? " and " + (due.size() - MOST_NAMED) + " more" : "")
                        + "; repeats within a day may be left out";
        String target = caller.key().tenant() + ":" + due.get(0).stream;
        return control.propose(new ControlCommand.Note("delete records", target, details), who, caller.from())
                .onSuccess(done -> named.forEach(this::remember))
                .mapEmpty();
    }

    private synchronized boolean isDue(Act act) {
        Long lastMs = notedMs.get(act);
        return lastMs == null || control.nowMs() - lastMs >= PERIOD_MS;
    }

    private synchronized void remember(Act act) {
        notedMs.put(act, control.nowMs());
        if (notedMs.size() > MOST_REMEMBERED) {
            notedMs.remove(notedMs.keySet().iterator().next());
        }
    }
}
