package io.sluice.cli.queues;

import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.terminal.TableColumn;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sluice scheduled}. */
@Command(name = "scheduled", description = "List and cancel the scheduled messages of a queue, or make them due.")
public final class ScheduledCommand extends CommandGroup {
    private static final List<TableColumn> COLUMNS =
            List.of(TableColumn.time("DUE", "due"), TableColumn.time("STORED", "stored"));

    @Command(description = {"List scheduled messages by their due times.", DeferredRequests.CONTENT})
    void list(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
                    List<String> queue,
            @Mixin DeferredRequests.Page page) {
        DeferredRequests.list(admin, queue, "scheduled", page, COLUMNS);
    }

    @Command(description = "Drop a scheduled message. The command fails if the message was already due, or is unknown.")
    void cancel(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
                    List<String> queue,
            @Option(names = "--id", required = true, paramLabel = "ID", description = DeferredRequests.ID) String id) {
        DeferredRequests.decide(admin, queue, "/scheduled/cancel", id, "cancelled");
    }

    @Command(name = "make-due", description = "Let a scheduled message enter its queue now.")
    void makeDue(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = DeferredRequests.QUEUE, hideParamSyntax = true)
                    List<String> queue,
            @Option(names = "--id", required = true, paramLabel = "ID", description = DeferredRequests.ID) String id) {
        DeferredRequests.decide(admin, queue, "/scheduled/make-due", id, "due now");
    }
}
