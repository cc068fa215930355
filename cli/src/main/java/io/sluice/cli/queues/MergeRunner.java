package io.sluice.cli.queues;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.CliException;
import io.sluice.cli.terminal.Printer;

/**
 * Follows a merge while its messages move. The server goes on if this is interrupted.
 *
 * @param path of the request that continues it
 */
record MergeRunner(AdminOptions admin, TenantItem queue, String path) {
    /** Each request waits for about two seconds. */
    private static final int MOST_IDLE_REQUESTS = 2;

    /** Reports the consequences also if the merge does not finish. */
    void follow(ObjectNode answer) {
        try {
            finish(answer);
        } catch (CliException e) {
            Printer.consequences(answer).forEach(admin::say);
            throw e;
        }
    }

    private void finish(ObjectNode answer) {
        JsonNode merge = answer.path("merge");
        for (int idle = 0; !merge.path("finished").asBoolean() && !isOnlyDelayed(merge); ) {
            long left = merge.path("left").asLong();
            if (idle == MOST_IDLE_REQUESTS) {
                throw new CliException(
                        left + " messages wait in " + merge.path("from").asText() + " for capacity in " + queue
                                + ": consume there, or raise maxMessages or maxBytes. The merge continues on the"
                                + " server; run this command again to finish it");
            }
            merge = admin.api().post(path, null).path("merge");
            idle = merge.path("left").asLong() < left ? 0 : idle + 1;
            if (idle == 0 && merge.path("left").asLong() > 0) {
                admin.say("messages left to merge: " + merge.path("left"));
            }
        }
        JsonNode waiting = merge.path("waiting");
        if (!waiting.isEmpty()) {
            throw new CliException("an earlier merge into " + queue
                    + (isOnlyDelayed(merge) ? " waits for its delayed messages" : " is finished now")
                    + ", but another deletion of that name is not merged: run this again with --id "
                    + waiting.get(waiting.size() - 1).asText()
                    + (isOnlyDelayed(merge) ? ", and with --as NAME in place of --merge" : ""));
        }
        answer.set("merge", merge);
        JsonNode messages = answer.at("/undeleted/messages");
        admin.done(
                answer,
                "merged the deleted queue into " + queue + (messages.isNumber() ? ", messages: " + messages : "")
                        + (isOnlyDelayed(merge)
                                ? "; " + merge.path("left") + " delayed messages wait in "
                                        + merge.path("from").asText()
                                        + ", and follow when they are due. Then run this command again to remove that"
                                        + " queue"
                                : ""));
    }

    private static boolean isOnlyDelayed(JsonNode merge) {
        return merge.path("left").asLong() > 0 && merge.path("left").equals(merge.path("delayed"));
    }
}
