package io.sluice.tenantmanager.control;

import io.sluice.protocol.GroupForm;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.GroupSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.KeySpec;
import io.sluice.tenantmanager.control.command.ControlCommand.PutQueue;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlCommand.SigningSpec;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.placement.ShardTask;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Commands for tests, by hand and by seed. */
public final class Commands {
    private static final List<String> TENANTS = List.of("a", "b", "c", "d");
    private static final List<String> NAMES = List.of("x", "y", "z");

    private Commands() {}

    public static ControlEntry entry(long timeMs, ControlCommand command) {
        return new ControlEntry(timeMs, "admin", "127.0.0.1", "r-" + timeMs, command);
    }

    public static ControlCommand tenant(String name, GroupSpec... groups) {
        return new ControlCommand.PutTenant(
                name,
                null,
                null,
                LimitPatch.NOTHING,
                null,
                List.of(groups),
                List.of(),
                false,
                3,
                Bounds.FIRST_ACCOUNT,
                null,
                null);
    }

    public static GroupSpec group(String name, QueueSpec... queues) {
        return new GroupSpec(name, GroupForm.WORK, List.of(queues));
    }

    public static QueueSpec queue(String name) {
        return queue(name, null);
    }

    static QueueSpec queue(String name, String deadLetterQueue) {
        return new QueueSpec(
                name, deadLetterQueue == null ? Map.of() : Map.of("deadLetterQueue", deadLetterQueue), Map.of());
    }

    static KeySpec key(String name) {
        return new KeySpec(name, "ab".repeat(32), List.of("publish:*/*"));
    }

    public static ControlCommand random(Random random, ControlState state) {
        String tenant = pick(random, TENANTS);
        return switch (random.nextInt(18)) {
            case 0 -> new ControlCommand.SuspendTenant(tenant, random.nextBoolean());
            case 1 -> new ControlCommand.DeleteTenant(tenant);
            case 2 ->
                new ControlCommand.AddKey(tenant, key(pick(random, NAMES)), signing(random, state.tenant(tenant)));
            case 3 -> new ControlCommand.RevokeKey(tenant, pick(random, NAMES), random.nextBoolean());
            case 4 -> new ControlCommand.PutGroup(tenant, randomGroup(random), random.nextBoolean(), 3);
            case 5 -> new ControlCommand.DeleteGroup(tenant, pick(random, NAMES));
            case 6 ->
                new PutQueue(
                        tenant,
                        pick(random, NAMES),
                        randomQueue(random),
                        pick(random, List.of(PutQueue.Mode.values())));
            case 7 -> new ControlCommand.DeleteQueue(tenant, pick(random, NAMES), pick(random, NAMES));
            case 8 -> new ControlCommand.PutPlan(pick(random, List.of("free", "gold")), randomLimits(random));
            case 9 -> new ControlCommand.PurgeQueue(tenant, pick(random, NAMES), pick(random, NAMES));
            case 10 -> new ControlCommand.ConfirmTasks(someTasks(random, state));
            case 11 -> new ControlCommand.MoveGroup(tenant, pick(random, NAMES), random.nextInt(4), 3);
            case 12 -> new ControlCommand.CallOffMove(someMove(random, state), tenant, "x", "full");
            case 13 ->
                new ControlCommand.RotateKey(
                        tenant, pick(random, NAMES), "cd".repeat(32), random.nextInt(3), sealed(random));
            case 14 ->
                new ControlCommand.EndSecret(tenant, pick(random, NAMES), random.nextBoolean(), random.nextInt(2));
            case 15 -> new ControlCommand.SealSecret(tenant, pick(random, NAMES), someSecret(random, state), "b:AA==");
            case 16 ->
                new ControlCommand.DropSubscription(
                        tenant, pick(random, NAMES), pick(random, NAMES), "s", random.nextBoolean());
            default ->
                new ControlCommand.PutTenant(
                        tenant,
                        "Name " + random.nextInt(3),
                        pick(random, List.of("free", "standard", "gold", "none")),
                        randomLimits(random),
                        1 + random.nextInt(100),
                        List.of(randomGroup(random)),
                        List.of(key(pick(random, NAMES))),
                        random.nextInt(5) == 0,
                        3,
                        Bounds.LAST_ACCOUNT - random.nextInt(2),
                        null,
                        null);
        };
    }

    private static SigningSpec signing(Random random, TenantRecord tenant) {
        return random.nextBoolean() || tenant == null
                ? null
                : new SigningSpec(tenant.id(), "SLQ" + random.nextInt(), pick(random, NAMES), "a:AA==");
    }

    private static String sealed(Random random) {
        return random.nextBoolean() ? "a:AA==" : null;
    }

    private static long someSecret(Random random, ControlState state) {
        return state.tenants().values().stream()
                .flatMap(tenant -> tenant.keys().values().stream())
                .filter(key -> key.signing() != null || random.nextInt(10) == 0)
                .mapToLong(key -> key.secret().id())
                .findFirst()
                .orElse(1);
    }

    private static List<Long> someTasks(Random random, ControlState state) {
        List<Long> tasks = new ArrayList<>(state.tasks().keySet());
        return tasks.subList(0, tasks.isEmpty() ? 0 : random.nextInt(tasks.size() + 1));
    }

    private static long someMove(Random random, ControlState state) {
        return state.tasks().values().stream()
                .filter(task -> task.kind() == ShardTask.Kind.MOVE_GROUP || random.nextInt(10) == 0)
                .mapToLong(ShardTask::id)
                .findFirst()
                .orElse(1);
    }

    private static GroupSpec randomGroup(Random random) {
        List<QueueSpec> queues = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            queues.add(randomQueue(random));
        }
        return new GroupSpec(pick(random, NAMES), random.nextBoolean() ? GroupForm.WORK : null, queues);
    }

    private static QueueSpec randomQueue(Random random) {
        Map<String, Object> options = new HashMap<>();
        some(random, 2, options, "maxMessages", random.nextInt(3));
        some(random, 4, options, "overflow", "dead-letter");
        some(random, 2, options, "maxDeliveries", 1 + random.nextInt(3));
        some(random, 3, options, "deadLetterQueue", pick(random, NAMES));
        some(random, 2, options, "orderByKey", true);
        some(random, 3, options, "form", random.nextBoolean() ? "topic" : "work");
        Map<String, String> labels = new HashMap<>();
        if (random.nextInt(3) == 0) {
            labels.put(pick(random, NAMES), random.nextBoolean() ? "v" + random.nextInt(3) : null);
        }
        return new QueueSpec(pick(random, NAMES), options, labels);
    }

    private static void some(Random random, int oneIn, Map<String, Object> options, String label, Object value) {
        if (random.nextInt(oneIn) == 0) {
            options.put(label, value);
        }
    }

    private static LimitPatch randomLimits(Random random) {
        return new LimitPatch(
                random.nextBoolean(),
                Map.of(LimitName.values()[random.nextInt(10)], new Amount(1 + random.nextInt(9), 5)),
                List.of(LimitName.values()[random.nextInt(10)]),
                random.nextBoolean() ? random.nextBoolean() : null);
    }

    private static <T> T pick(Random random, List<T> from) {
        return from.get(random.nextInt(from.size()));
    }
}
