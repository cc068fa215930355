package io.sluice.mixed;

import io.sluice.mixed.judge.IdleRule;
import io.sluice.mixed.judge.Judge;
import io.sluice.mixed.run.Finding;
import io.sluice.mixed.run.Nodes;
import io.sluice.mixed.run.Operation;
import io.sluice.mixed.run.Result;
import io.sluice.mixed.run.Routes;
import io.sluice.mixed.table.Cleanup;
import io.sluice.mixed.table.Row;
import io.sluice.mixed.table.Stage;
import io.sluice.mixed.table.Table;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Performs lists of operations on one set of nodes, each with new tenants. <em>Confined to:</em> the test's thread. */
final class Runner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Runner.class);

    private final Table table;
    private final Routes routes = new Routes();
    private final int nodeCount;
    private final Path folder;
    private final Map<String, int[]> outcomeCounts = new TreeMap<>();
    private Nodes nodes;
    private int runCount;

    /** @param operations those up to the finding */
    record Failure(Finding finding, List<Operation> operations) {}

    Runner(Table table, int nodeCount, Path folder) throws IOException {
        this.table = table;
        this.nodeCount = nodeCount;
        this.folder = folder;
        nodes = new Nodes(nodeCount, folder.resolve("first"));
    }

    /** @param goesOn asked before each operation; the run is judged also if it ends early */
    Optional<Failure> run(List<Operation> operations, BooleanSupplier goesOn) throws IOException {
        if (!nodes.allAlive()) {
            nodes.close();
            nodes = new Nodes(nodeCount, folder.resolve("after-" + runCount));
        }
        Stage stage = new Stage(nodes, routes, "run" + ++runCount);
        Cleanup cleanup = new Cleanup(nodes);
        int begun = 0;
        try {
            while (begun < operations.size() && goesOn.getAsBoolean()) {
                perform(stage, operations.get(begun++));
            }
            stage.judges().forEach(judge -> judge.conclude(0));
            stage.shares().forEach(rule -> rule.compare(0));
            stage.closeClients();
            new IdleRule(nodes).check();
            cleanup.deleteEverything();
            cleanup.checkHeap();
            nodes.check();
            return Optional.empty();
        } catch (Finding finding) {
            stage.closeClients();
            recover(cleanup);
            return Optional.of(new Failure(finding, operations.subList(0, begun)));
        }
    }

    /** Nodes that a fault has left unusable are replaced before the next run. */
    private void recover(Cleanup cleanup) {
        try {
            nodes.check();
            cleanup.deleteEverything();
        } catch (Finding further) {
            LOG.warn("after the first finding: {}", further.getMessage());
            nodes.close();
        }
    }

    private void perform(Stage stage, Operation operation) {
        Row row = table.row(operation.name());
        List<Judge> judges = row.effect() == Judge.Effect.RESTART ? stage.judges() : List.of(stage.judge(operation));
        judges.forEach(judge -> judge.before(operation, row.effect()));
        long startNs = System.nanoTime();
        Result result;
        try {
            result = row.action().perform(stage, operation);
        } catch (Exception e) {
            // Client libraries report refusals and lost connections alike. The tally shows a row that never works.
            result = new Result(Result.Outcome.UNKNOWN, JsonObject.of("detail", e.toString()), null);
        }
        LOG.debug(
                "{} -> {} in {} ms {}",
                operation,
                result.outcome(),
                (System.nanoTime() - startNs) / 1_000_000,
                result.answer()
                        .getValue(
                                "detail",
                                result.answer()
                                        .getValue(
                                                "consequences", result.answer().getValue("message", ""))));
        String name = (operation.name() + " " + operation.text("protocol")).strip();
        outcomeCounts
                .computeIfAbsent(name, each -> new int[Result.Outcome.values().length])[
                result.outcome().ordinal()]++;
        nodes.check();
        stage.shares().get(operation.tenant()).ownerChanged(operation, result);
        for (Judge judge : judges) {
            judge.after(operation, row.effect(), result);
        }
    }

    /** How often each operation was done, was refused, and had an unknown outcome. */
    Map<String, int[]> outcomeCounts() {
        return outcomeCounts;
    }

    @Override
    public void close() {
        nodes.close();
    }
}
