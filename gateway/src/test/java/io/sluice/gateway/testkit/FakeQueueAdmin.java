package io.sluice.gateway.testkit;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.DeleteQueueCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.SubscriptionAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Makes groups and queues for the tenant of an {@link AdapterRig}, in its directory and its machine. */
public final class FakeQueueAdmin implements QueueAdmin {
    /** The next requests for a group get these answers, and make nothing. */
    public final ArrayDeque<Future<Verdict>> groupFaults = new ArrayDeque<>();

    /** The same for requests that make, change or delete a queue. */
    public final ArrayDeque<Future<Verdict>> queueFaults = new ArrayDeque<>();

    /** The same for checks. */
    public final ArrayDeque<Future<Verdict>> checkFaults = new ArrayDeque<>();

    public int checkCount;

    /** The outcomes of the calls of {@link #retainFor}, which the test completes. */
    public final List<Promise<Void>> retentions = new ArrayList<>();

    private final FakeTenants tenants;
    private final InlineMachine machine;
    private long lastId = 2 * FakeTenants.GROUP;

    FakeQueueAdmin(FakeTenants tenants, InlineMachine machine) {
        this.tenants = tenants;
        this.machine = machine;
    }

    /** Makes it if it is missing. */
    GroupView group(String name, GroupForm form) {
        GroupView group = tenants.tenant(AdapterRig.ACME).groups().get(name);
        if (group == null) {
            group = new GroupView(++lastId, name, form, 0, Map.of());
            define(group, new DefineGroupCommand(lastId, form, "acme", name));
        }
        return group;
    }

    /** Makes its group too, and the siblings for its partitions. A queue that gets more partitions keeps its ids. */
    public void makeQueue(String address, Map<String, ?> settings) {
        makeQueue(address, settings, Map.of());
    }

    public void makeQueue(String address, Map<String, ?> settings, Map<String, String> labels) {
        put(QueueAddress.of(address), QueueOptions.DEFAULT.with(settings), labels, false);
    }

    /** Gives a queue these options in place of its present ones. It keeps its id and its messages. */
    public void redefine(String address, Map<String, ?> settings) {
        put(QueueAddress.of(address), QueueOptions.DEFAULT.with(settings), Map.of(), true);
    }

    private void put(QueueAddress queue, QueueOptions options, Map<String, String> labels, boolean keepsId) {
        int count = Partitions.count(options);
        for (int partition = count - 1; partition >= 0; partition--) {
            GroupView group = group(Partitions.group(queue.group(), partition), GroupForm.WORK);
            Map<String, QueueView> queues = new HashMap<>(group.queues());
            QueueView known = keepsId || count > 1 ? queues.get(queue.queue()) : null;
            lastId++;
            long id = known == null ? lastId : known.queueId();
            queues.put(queue.queue(), new QueueView(id, options, labels, id, lastId));
            define(
                    new GroupView(group.groupId(), group.name(), group.form(), 0, queues),
                    new DefineQueueCommand(lastId, id, 0, queue.queue(), options));
        }
    }

    private void define(GroupView group, Payload definition) {
        machine.define(definition.forGroup(AdapterRig.ACME, group.groupId()));
        tenants.change(tenants.put(AdapterRig.ACME, group.name(), group));
    }

    @Override
    public Future<Void> retainFor(long groupId, String consumerGroup, Set<String> streams) {
        Promise<Void> outcome = Promise.promise();
        retentions.add(outcome);
        return outcome.future();
    }

    /** Only answers, as if each stream ended at offset 100. */
    @Override
    public Future<Map<QueueAddress, Truncated>> truncate(Caller caller, Map<QueueAddress, Long> offsets) {
        Map<QueueAddress, Truncated> all = new HashMap<>();
        offsets.forEach((queue, offset) ->
                all.put(queue, new Truncated(Verdict.ADMITTED, offset < 0 ? 100 : offset > 100 ? 0 : offset)));
        return Future.succeededFuture(all);
    }

    @Override
    public Future<Verdict> createGroup(Caller caller, String group, GroupForm form) {
        if (!groupFaults.isEmpty()) {
            return groupFaults.remove();
        }
        group(group, form);
        return Future.succeededFuture(Verdict.ADMITTED);
    }

    @Override
    public Future<Verdict> create(Caller caller, QueueAddress queue, Settings settings) {
        if (!queueFaults.isEmpty()) {
            return queueFaults.remove();
        }
        put(queue, QueueOptions.DEFAULT.with(settings.options()), merged(Map.of(), settings), false);
        return Future.succeededFuture(Verdict.ADMITTED);
    }

    @Override
    public Future<Verdict> changeIf(Caller caller, QueueAddress queue, long version, Settings settings) {
        if (!queueFaults.isEmpty()) {
            return queueFaults.remove();
        }
        QueueView before = group(queue.group(), GroupForm.WORK).queues().get(queue.queue());
        if (before == null || before.version() != version) {
            return refused(before == null ? ErrorCode.NOT_FOUND : ErrorCode.ALREADY_EXISTS);
        }
        put(queue, before.options().with(settings.options()), merged(before.labels(), settings), true);
        return Future.succeededFuture(Verdict.ADMITTED);
    }

    private static Map<String, String> merged(Map<String, String> before, Settings settings) {
        Map<String, String> labels = new HashMap<>(before);
        settings.labels().forEach((name, value) -> labels.compute(name, (same, old) -> value));
        return labels;
    }

    public static Future<Verdict> refused(ErrorCode code) {
        return Future.succeededFuture(new Verdict.Refused(code, "", "refused as " + code, 0));
    }

    @Override
    public Future<Verdict> check(Caller caller, QueueAddress queue, Settings settings) {
        checkCount++;
        return checkFaults.isEmpty() ? Future.succeededFuture(Verdict.ADMITTED) : checkFaults.remove();
    }

    @Override
    public Future<Verdict> change(Caller caller, QueueAddress queue, Settings settings) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Verdict> delete(Caller caller, QueueAddress queue) {
        if (!queueFaults.isEmpty()) {
            return queueFaults.remove();
        }
        QueueView first = group(queue.group(), GroupForm.WORK).queues().get(queue.queue());
        if (first == null) {
            return refused(ErrorCode.NOT_FOUND);
        }
        for (int partition = 0; partition < first.partitions(); partition++) {
            GroupView group = group(Partitions.group(queue.group(), partition), GroupForm.WORK);
            Map<String, QueueView> queues = new HashMap<>(group.queues());
            long id = queues.remove(queue.queue()).queueId();
            define(
                    new GroupView(group.groupId(), group.name(), group.form(), 0, queues),
                    new DeleteQueueCommand(++lastId, id));
        }
        return Future.succeededFuture(Verdict.ADMITTED);
    }

    @Override
    public Future<Verdict> softDelete(Caller caller, QueueAddress queue) {
        throw new UnsupportedOperationException();
    }

    @Override
    public SubscriptionAdmin subscriptions() {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Verdict> purge(Caller caller, QueueAddress queue) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Verdict> stopRedrive(Caller caller, QueueAddress queue) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<LastRedrive> lastRedrive(Caller caller, QueueAddress queue) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Counts> count(Caller caller, QueueAddress queue) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Verdict> redrive(Caller caller, QueueAddress from, String to, int perSecond) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Verdict admitList(Caller caller) {
        return Verdict.ADMITTED;
    }
}
