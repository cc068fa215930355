package io.sluice.gateway.testkit;

import io.sluice.protocol.GroupForm;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOptions;
import io.sluice.queuegroups.api.command.DefineGroupCommand;
import io.sluice.queuegroups.api.command.DefineQueueCommand;
import io.sluice.queuegroups.api.command.Payload;
import io.sluice.tenantmanager.api.GroupView;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/** Makes groups and queues for the tenant of an {@link AdapterRig}, in its directory and its machine. */
public final class FakeQueueAdmin implements QueueAdmin {
    /** The next requests for a group get these answers, and make nothing. */
    public final ArrayDeque<Future<Verdict>> groupFaults = new ArrayDeque<>();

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
        QueueAddress queue = QueueAddress.of(address);
        QueueOptions options = QueueOptions.DEFAULT.with(settings);
        int count = Partitions.count(options);
        for (int partition = count - 1; partition >= 0; partition--) {
            GroupView group = group(Partitions.group(queue.group(), partition), GroupForm.WORK);
            Map<String, QueueView> queues = new HashMap<>(group.queues());
            QueueView known = count > 1 ? queues.get(queue.queue()) : null;
            lastId++;
            long id = known == null ? lastId : known.queueId();
            queues.put(queue.queue(), new QueueView(id, options, Map.of()));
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
    public Future<Verdict> createGroup(Caller caller, String group, GroupForm form) {
        if (!groupFaults.isEmpty()) {
            return groupFaults.remove();
        }
        group(group, form);
        return Future.succeededFuture(Verdict.ADMITTED);
    }

    @Override
    public Future<Verdict> create(Caller caller, QueueAddress queue, Settings settings) {
        makeQueue(queue.toString(), settings.options());
        return Future.succeededFuture(Verdict.ADMITTED);
    }

    @Override
    public Future<Verdict> change(Caller caller, QueueAddress queue, Settings settings) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Future<Verdict> delete(Caller caller, QueueAddress queue) {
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
        throw new UnsupportedOperationException();
    }
}
