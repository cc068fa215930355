package io.sluice.cli.queues;

import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.terminal.TableColumn;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sluice prepared}. */
@Command(name = "prepared", description = "List, commit and roll back the prepared messages of a queue.")
public final class PreparedCommand extends CommandGroup {
    private static final List<TableColumn> COLUMNS = List.of(
            TableColumn.of("OWNER", "owner"),
            TableColumn.time("STORED", "stored"),
            TableColumn.of("CHECKS", "checks"),
            TableColumn.of("PARKED", "parked"));

    @Command(description = {"List prepared messages, oldest first.", DeferredRequests.CONTENT})
    void list(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
                    List<String> queue,
            @Mixin DeferredRequests.Page page) {
        DeferredRequests.list(admin, queue, "prepared", page, COLUMNS);
    }

    @Command(
            description = "Let a prepared message enter its queue. The command fails if the message was rolled back,"
                    + " or is unknown.")
    void commit(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
                    List<String> queue,
            @Option(names = "--id", required = true, paramLabel = "ID", description = DeferredRequests.ID) String id) {
        DeferredRequests.decide(admin, queue, "/prepared/commit", id, "committed");
    }

    @Command(
            name = "roll-back",
            description = "Drop a prepared message. The command fails if the message was committed, or is unknown.")
    void rollBack(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
                    List<String> queue,
            @Option(names = "--id", required = true, paramLabel = "ID", description = DeferredRequests.ID) String id) {
        DeferredRequests.decide(admin, queue, "/prepared/roll-back", id, "rolled back");
    }
}
