package io.sluice.tenantmanager.service.check;

import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.limits.CompressionChoice;
import io.sluice.tenantmanager.lists.ZstdList;
import io.sluice.tenantmanager.service.ControlService;
import io.vertx.core.Future;
import java.util.Optional;

/**
 * Refuses the first use of compression in a cluster until every node has loaded zstd's native library. After that use,
 * a node without the library does not start, so later changes need no check. Safe for any thread.
 */
public record CompressionCheck(ControlService control, ZstdList nodes) {
    public Future<Optional<Refused>> check(ControlCommand command) {
        // A node of an older format would seem not to respond. The refusal for the format names the real cause.
        if (!switchesOn(command)
                || control.state().hasUsedCompression()
                || command.since() > control.state().cluster().version()) {
            return Future.succeededFuture(Optional.empty());
        }
        return nodes.findProblem()
                .map(found -> found.map(problem -> new Refused(
                        ControlResult.Reason.UNAVAILABLE,
                        CompressionChoice.FIELD,
                        "compression needs zstd's native library on every node, but " + problem)));
    }

    private boolean switchesOn(ControlCommand command) {
        if (command instanceof ControlCommand.PutTenant put) {
            return put.limits().compression() == CompressionChoice.ZSTD;
        } else if (command instanceof ControlCommand.PutPlan put) {
            return put.limits().compression() == CompressionChoice.ZSTD;
        } else if (command instanceof ImportStep.BeginImport begin) {
            return begin.tenant().limits().compresses();
        }
        return command instanceof ImportStep.FinishImport finish
                && finish.plan().limits().compresses()
                && control.state().plan(finish.plan().name()) == null;
    }
}
