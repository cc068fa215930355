package io.sluice.tenantmanager.service.check;

import io.sluice.protocol.GroupForm;
import io.sluice.queuegroups.api.transaction.TransactionPage;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.GroupStorage;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.inspect.TransactionReader;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.spi.DataShards;
import io.vertx.core.Future;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Refuses to change the queue type of a stream, or to move a group to memory, while a Kafka transaction is unfinished
 * in that stream or group. Safe for any thread.
 */
public record TransactionCheck(ControlService control, DataShards shards) {
    public Future<Optional<ControlResult.Refused>> check(ControlCommand command, Requester requester) {
        Future<Optional<ControlResult.Refused>> outcome = Future.succeededFuture(Optional.empty());
        TenantRecord before = control.state().tenant(command.target().split(":", 2)[0]);
        if (before == null
                || !mayMatter(command, before)
                || !(control.preview(command) instanceof ControlResult.Done done)) {
            return outcome;
        }
        TenantRecord after = Objects.requireNonNullElse(done.tenant(), before);
        Set<String> toMemory = done.changes().stream()
                .filter(change -> GroupStorage.MEMORY.label().equals(change.to()))
                .map(ControlResult.Change::what)
                .collect(Collectors.toSet());
        for (GroupRecord home : before.homeGroups().values()) {
            boolean moves = toMemory.contains(ControlResult.Change.STORAGE_OF + home.name());
            Set<String> streams = endingStreams(home, after.groups().getOrDefault(home.name(), home));
            if (moves || !streams.isEmpty()) {
                outcome = outcome.compose(earlier ->
                        earlier.isPresent() ? Future.succeededFuture(earlier) : check(home, moves, streams, requester));
            }
        }
        return outcome;
    }

    /** Returns whether the command could affect a transaction. Most commands cannot, and need no preview. */
    private static boolean mayMatter(ControlCommand command, TenantRecord tenant) {
        if (command instanceof ControlCommand.PutQueue put) {
            return tenant.parts(put.group(), put.queue().name()).stream().anyMatch(part -> isStream(part.queue()));
        }
        Predicate<ControlCommand.GroupSpec> matters = spec -> {
            GroupRecord group = tenant.group(spec.name());
            return group != null && (spec.storage() == GroupStorage.MEMORY || hasStreams(group));
        };
        return command instanceof ControlCommand.PutGroup one && matters.test(one.group())
                || command instanceof ControlCommand.PutTenant whole
                        && whole.groups().stream().anyMatch(matters);
    }

    private static Set<String> endingStreams(GroupRecord before, GroupRecord after) {
        return before.queues().values().stream()
                .filter(queue -> isStream(queue) && !isStream(after.queues().getOrDefault(queue.name(), queue)))
                .map(QueueRecord::name)
                .collect(Collectors.toSet());
    }

    private static boolean hasStreams(GroupRecord group) {
        return group.queues().values().stream().anyMatch(TransactionCheck::isStream);
    }

    private static boolean isStream(QueueRecord queue) {
        return queue.form() == GroupForm.STREAM;
    }

    /**
     * Searches the group for a transaction that blocks the change. If the shard does not respond, a forced change still
     * proceeds. So does a move to memory, since only a group without streams may move there.
     */
    private Future<Optional<ControlResult.Refused>> check(
            GroupRecord home, boolean moves, Set<String> streams, Requester requester) {
        Function<TransactionPage.Row, Optional<String>> streamOf = row -> row.topics().stream()
                .map(TransactionPage.Topic::queue)
                .filter(streams::contains)
                .findFirst();
        return new TransactionReader(control.state(), shards)
                .first(home, row -> moves || streamOf.apply(row).isPresent())
                .map(found -> found.map(row -> moves
                        ? refusal("storage", "group '" + home.name() + "' cannot move to memory", row)
                        : refusal(
                                "form",
                                "stream " + home.name() + "/"
                                        + streamOf.apply(row).orElseThrow() + " cannot change its queue type",
                                row)))
                .otherwise(failure -> requester.force() || streams.isEmpty()
                        ? Optional.empty()
                        : Optional.of(requester.shardUnavailable(home, failure)));
    }

    private static ControlResult.Refused refusal(String field, String change, TransactionPage.Row row) {
        return ControlResult.Refused.conflict(
                field,
                change + " while transaction " + TransactionReader.quote(row.name())
                        + " is unfinished in it: stop the producer, then wait for the transaction's end or"
                        + " run `sluice transaction abort TENANT ID`");
    }
}
