package io.sluice.format0.migrate;

import io.sluice.archive.ArchiveWriter;
import io.sluice.archive.Item;
import io.sluice.format0.migrate.OldJars.Old;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** The control state of format 0, replayed by that release, as items of an archive. */
final class OldControl {
    private static final String CONTROL = "io.sluice.tenantmanager.control.";

    private final OldJars jars;
    private final Old state;

    OldControl(OldJars jars, OldReplica replica) {
        this.jars = jars;
        state = jars.type(CONTROL + "ControlState").make();
        Path snapshot = replica.restoreSnapshot();
        if (snapshot != null) {
            jars.type(CONTROL + "SnapshotFile").make().call("restore", state, snapshot);
        }
        Old machine = jars.type(CONTROL + "ControlMachine").make(state);
        Old codec = jars.type(CONTROL + "EntryCodec").make();
        replica.replay((entry, index) -> machine.call("apply", index, codec.call("decode", entry)));
    }

    long timeMs() {
        return state.call("counters").number("timeMs");
    }

    /** Sorted ids. */
    List<String> nodes() {
        return state.call("cluster").call("staying").texts();
    }

    List<String> voters() {
        return state.call("cluster").call("controlVoters").texts();
    }

    /** The nodes that hold each data shard. */
    List<List<String>> holders() {
        return state.call("cluster").call("replicas").elements().stream()
                .map(Old::texts)
                .toList();
    }

    /** Changes of definitions, moves and changes of nodes that are not finished, for people. */
    List<String> pending() {
        List<String> tasks = state.call("tasks").elements().stream()
                .map(task -> task.text("describe") + " of tenant " + task.text("tenant"))
                .toList();
        return tasks.isEmpty()
                ? state.call("cluster").call("unsettled").texts().stream()
                        .map(log -> "change of the nodes of " + log)
                        .toList()
                : tasks;
    }

    List<Old> tenants() {
        return state.call("tenants").elements();
    }

    /** Writes plans, audit log and tenants. */
    void export(ArchiveWriter archive) throws IOException {
        for (Old plan : state.call("plans").elements()) {
            archive.write(new Item.Plan(plan.text("name"), limits(plan.call("limits"))));
        }
        for (Old record : state.call("audit").elements()) {
            archive.write(new Item.Audit(
                    record.number("sequence"),
                    record.number("timeMs"),
                    record.text("who"),
                    record.text("from"),
                    record.text("action"),
                    record.text("target"),
                    record.text("what"),
                    record.text("result")));
        }
        for (Old tenant : tenants()) {
            archive.write(tenant(tenant));
        }
    }

    private Item.Tenant tenant(Old tenant) {
        return new Item.Tenant(
                tenant.text("name"),
                tenant.text("displayName"),
                tenant.text("plan"),
                limits(tenant.call("limits")),
                tenant.count("weight"),
                tenant.is("suspended"),
                tenant.number("createdMs"),
                tenant.number("changedMs"),
                tenant.call("keys").elements().stream().map(OldControl::key).toList(),
                tenant.call("groups").elements().stream().map(OldControl::group).toList());
    }

    private Item.Limits limits(Old limits) {
        Map<String, Item.Amount> amounts = new TreeMap<>();
        Map<?, ?> set = limits.call("amounts").as(Map.class);
        set.forEach((name, value) -> {
            Old amount = jars.wrap(value);
            amounts.put(jars.wrap(name).text("label"), new Item.Amount(amount.number("value"), amount.number("burst")));
        });
        Old reject = limits.call("rejectOverRate");
        return new Item.Limits(amounts, reject.isNull() ? null : reject.as(Boolean.class));
    }

    private static Item.Key key(Old key) {
        return new Item.Key(
                key.text("name"), key.text("hash"), key.call("permissions").texts(), key.number("createdMs"));
    }

    private static Item.Group group(Old group) {
        return new Item.Group(
                group.text("name"),
                group.call("form").text("label"),
                group.count("shard"),
                group.call("queues").elements().stream().map(OldControl::queue).toList());
    }

    private static Item.Queue queue(Old queue) {
        Old options = queue.call("options");
        String overflow = options.text("overflow").toLowerCase(Locale.ROOT).replace('_', '-');
        return new Item.Queue(
                queue.text("name"),
                Map.of(
                        "maxMessages", options.number("maxMessages"),
                        "maxBytes", options.number("maxBytes"),
                        "overflow", overflow,
                        "maxDeliveries", options.number("maxDeliveries"),
                        "deadLetterQueue", options.text("deadLetterQueue"),
                        "ttlMs", options.number("defaultTtlMs"),
                        "orderByKey", options.is("orderByKey"),
                        "redeliveryDelayMs", options.number("redeliveryDelayMs"),
                        "maxRedeliveryDelayMs", options.number("maxRedeliveryDelayMs")));
    }
}
