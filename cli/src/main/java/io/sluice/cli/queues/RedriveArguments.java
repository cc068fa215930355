package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.terminal.CliException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which dead letters go where, and how fast. */
final class RedriveArguments {
    @Option(names = "--to", paramLabel = "QUEUE", description = "send all messages to this queue of the same group")
    @Nullable
    String to;

    @Option(names = "--count", description = "maximum number of messages (default: all messages that are waiting now)")
    @Nullable
    Long count;

    @Option(names = "--per-second", description = "maximum number of messages per second")
    @Nullable
    Integer perSecond;

    @Option(names = "--position", description = QueueCommand.POSITION)
    @Nullable
    List<Long> positions;

    @Option(names = "--where", paramLabel = "SELECTOR", description = "send only the messages that match this selector")
    @Nullable
    String where;

    @Option(
            names = "--failure",
            paramLabel = "ID",
            description = "send only the messages of this group of `sluice queue failures`, at once")
    @Nullable
    String group;

    /** As the admin interface takes it. */
    ObjectNode order() {
        if (group != null && (count != null || perSecond != null || positions != null || where != null)) {
            throw CliException.usage(
                    "--failure names the messages, and they are sent at once: combine it only with --to");
        }
        if (group != null && !group.matches("[0-9a-f]{16}")) {
            throw CliException.usage("--failure: must be an ID that `sluice queue failures` shows, is '" + group + "'");
        }
        if (perSecond != null && perSecond < 1 || count != null && count < 1) {
            throw CliException.usage("--count and --per-second: must be at least 1");
        }
        if (positions != null && (count != null || perSecond != null)) {
            throw new CliException(
                    "--position names the messages, and they are sent at once: leave out --count and --per-second");
        }
        ObjectNode order = AdminApi.JSON.createObjectNode();
        if (to != null) {
            order.put("to", to);
        }
        if (positions != null) {
            positions.forEach(order.putArray("positions")::add);
        }
        if (count != null) {
            order.put("messages", count);
        }
        if (perSecond != null) {
            order.put("messagesPerSecond", perSecond);
        }
        return where == null ? order : order.put("where", where);
    }
}
