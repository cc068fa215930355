package io.sluice.mixed.table;

import io.sluice.mixed.run.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The one table of operations. To extend it, add a {@link Row} to one of the classes that {@link #Table} names. */
public final class Table {
    private static final String NO_DEFERRALS =
            "The table has its counterpart of /messages. DeferredAdminIT and SchedulesIT cover the route.";

    /** The routes of {@code openapi.yaml} that are neither a GET nor in the table, each with its reason. */
    public static final Map<String, String> EXCUSED = Map.of(
            "findRoute",
            "It is a POST for the sake of its body, and changes nothing.",
            "cancelScheduled",
            NO_DEFERRALS,
            "makeDue",
            NO_DEFERRALS,
            "putSchedule",
            NO_DEFERRALS,
            "pauseSchedule",
            NO_DEFERRALS,
            "resumeSchedule",
            NO_DEFERRALS,
            "commitPrepared",
            NO_DEFERRALS,
            "rollBackPrepared",
            NO_DEFERRALS,
            "addNode",
            "It needs a further process, and would change the cluster for all later runs. GrowIT covers it.",
            "removeNode",
            "A removed node cannot return, and a cluster of three cannot lose one. GrowIT covers it.");

    private static final int SCENE_PERCENT = 11;

    private final Map<String, Row> rows = new LinkedHashMap<>();
    private final List<String> lots = new ArrayList<>();

    public Table() {
        Stream.of(
                        TrafficRows.rows(),
                        TimeoutRows.rows(),
                        AdapterRows.rows(),
                        KafkaTransactionRows.rows(),
                        DeferralRows.rows(),
                        PulsarRows.rows(),
                        QueueRouteRows.rows(),
                        ShareRouteRows.rows(),
                        TenantRouteRows.rows())
                .flatMap(List::stream)
                .forEach(row -> {
                    rows.put(row.name(), row);
                    IntStream.range(0, row.weight()).forEach(lot -> lots.add(row.name()));
                });
    }

    public Set<String> names() {
        return rows.keySet();
    }

    public Row row(String name) {
        return Objects.requireNonNull(rows.get(name), "the table has no operation " + name);
    }

    /** The operations of a seed: two tenants with their keys and queues, and then at least so many more. */
    public List<Operation> draw(long seed, int count) {
        Dice dice = new Dice(seed);
        Scenes scenes = new Scenes(this, dice);
        List<Operation> operations = new ArrayList<>();
        for (int tenant : List.of(1, 0)) {
            dice.turnTo(tenant, dice.target());
            operations.addAll(scenes.onboarding(tenant == 0 ? 3 : 1));
        }
        int end = operations.size() + count;
        // A run may end early, so each begins with the scenes of the features that single draws seldom reach.
        operations.addAll(scenes.openTransaction());
        operations.addAll(scenes.sharedStream());
        operations.addAll(scenes.waitingMessages());
        operations.addAll(scenes.pulsarTopic());
        operations.addAll(new ConsumerScenes(scenes, dice).hungConsumers());
        while (operations.size() < end) {
            dice.wander();
            operations.addAll(dice.percent(SCENE_PERCENT) ? scenes.any() : List.of(draw(dice, dice.of(lots))));
        }
        return operations;
    }

    Operation draw(Dice dice, String name) {
        return Operation.parse(
                name + " " + dice.common().mergeIn(row(name).arguments().apply(dice)));
    }
}
