package io.sluice.app.offline;

import io.sluice.queuegroups.api.ExpiryPage;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * What {@code restore} and {@code recover} say about things whose time ran out while the cluster was away.
 *
 * @param queues named {@code tenant/group/queue}
 * @param deletions those whose grace period is over
 */
record ExpiryNotice(List<ExpiryPage.Row> queues, List<String> deletions, boolean held) {
    private static final int MAX_LINES = 100;

    String text() {
        String expiring =
                messages(ExpiryPage.Row::expiring, "have expired, and leave their queues when the nodes start");
        String text = expiring
                + messages(
                        row -> row.overdue() - row.expiring(),
                        "have expired by their original times, and stay in their queues")
                + section(
                        "The grace period of these deletions has expired. "
                                + (held ? "They get the time that they had left" : "The nodes purge them at once"),
                        deletions);
        if (held || queues.stream().anyMatch(ExpiryPage.Row::held)) {
            text += "Expiry is held in "
                    + queues.stream().filter(ExpiryPage.Row::held).count()
                    + " queues. End that with: ./sluice expiry release --all\n";
        }
        boolean loses = !held && !(expiring.isEmpty() && deletions.isEmpty());
        return loses ? text + "To keep them, run this command with --hold-expiry and an empty directory.\n" : text;
    }

    private String messages(ToLongFunction<ExpiryPage.Row> count, String fate) {
        return section(
                queues.stream().mapToLong(count).sum() + " messages " + fate,
                queues.stream()
                        .filter(row -> count.applyAsLong(row) > 0)
                        .sorted(Comparator.comparingLong(count).reversed())
                        .map(row -> row.queue() + ": " + count.applyAsLong(row))
                        .toList());
    }

    private static String section(String title, List<String> lines) {
        String end = lines.size() > MAX_LINES ? "\n  and " + (lines.size() - MAX_LINES) + " more\n" : "\n";
        return lines.isEmpty()
                ? ""
                : lines.stream().limit(MAX_LINES).collect(Collectors.joining("\n  ", title + ":\n  ", end));
    }
}
