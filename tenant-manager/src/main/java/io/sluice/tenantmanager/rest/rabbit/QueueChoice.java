package io.sluice.tenantmanager.rest.rabbit;

import io.sluice.protocol.NamePattern;
import io.sluice.tenantmanager.rest.request.Declined;
import io.sluice.tenantmanager.rest.request.Request;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/**
 * The query parameters of a queue list in RabbitMQ's management API: a name filter and a page. {@link ManagedQueues}
 * uses it to select the queues, and to write the JSON around them. The filter may be a tenant's regular expression, so
 * its work is estimated beforehand, in <em>steps</em>.
 *
 * @param page the page's number, starting at 1; 0 for a plain array of all queues
 * @param stepsPerChar the filter's maximum number of matching steps for each character of a name
 */
record QueueChoice(int page, int pageSize, Predicate<String> filter, int stepsPerChar) {
    private static final long MAX_STEPS = 50_000_000;
    private static final int USUAL_PAGE_SIZE = 100;
    private static final int MAX_PAGE_SIZE = 500;

    /** Reads the request's parameters. As in RabbitMQ, the name filter applies only if a page is requested. */
    static QueueChoice of(Request request) {
        if (request.parameter("page") == null) {
            return new QueueChoice(/* page= */ 0, /* pageSize= */ 0, name -> true, /* stepsPerChar= */ 0);
        }
        int page = number(request, "page", /* usual= */ 1, Integer.MAX_VALUE);
        int pageSize = number(request, "page_size", USUAL_PAGE_SIZE, MAX_PAGE_SIZE);
        String text = request.parameter("name", "");
        if (!request.isTrue("use_regex")) {
            String part = text.toLowerCase(Locale.ROOT);
            return new QueueChoice(
                    page, pageSize, name -> name.toLowerCase(Locale.ROOT).contains(part), /* stepsPerChar= */ 1);
        }
        try {
            NamePattern pattern = NamePattern.compile(text.startsWith("(?i)") ? text : "(?i)" + text);
            return new QueueChoice(page, pageSize, pattern::isFoundIn, pattern.stateCount());
        } catch (IllegalArgumentException wrong) {
            throw Declined.invalid("name", "is refused: " + wrong.getMessage());
        }
    }

    private static int number(Request request, String name, int usual, int max) {
        long number = request.longParameter(name, usual);
        if (number < 1 || number > max) {
            throw Declined.invalid(name, "must be 1 to " + max + ", is " + number);
        }
        return (int) number;
    }

    /**
     * Returns the maximum number of steps that {@link #matches} takes. Refuses a search that would block a thread for
     * long.
     */
    long steps(List<RabbitQueue> all) {
        long steps = stepsPerChar
                * all.stream().mapToLong(queue -> queue.name().length()).sum();
        if (steps > MAX_STEPS) {
            throw Declined.invalid("name", "is too complex for " + all.size() + " queues: use a shorter pattern");
        }
        return steps;
    }

    List<RabbitQueue> matches(List<RabbitQueue> all) {
        return all.stream()
                .filter(queue -> filter.test(queue.name()))
                .sorted(Comparator.comparing(
                                (RabbitQueue queue) -> queue.group().name())
                        .thenComparing(RabbitQueue::name))
                .toList();
    }

    List<RabbitQueue> shown(List<RabbitQueue> matches) {
        if (page == 0) {
            return matches;
        }
        int last = Math.max(1, pageCount(matches.size()));
        if (page > last) {
            throw Declined.invalid("page", "must be 1 to " + last + ", is " + page);
        }
        return matches.subList((page - 1) * pageSize, Math.min(matches.size(), page * pageSize));
    }

    private int pageCount(int matchCount) {
        return (matchCount + pageSize - 1) / pageSize;
    }

    /** Returns the JSON text of the response up to its first queue. */
    String opening(int totalCount, int matchCount) {
        if (page == 0) {
            return "[";
        }
        return "{\"total_count\":" + totalCount + ",\"filtered_count\":" + matchCount + ",\"page\":" + page
                + ",\"page_size\":" + pageSize + ",\"page_count\":" + pageCount(matchCount) + ",\"items\":[";
    }

    String closing(int itemCount) {
        return page == 0 ? "]" : "],\"item_count\":" + itemCount + "}";
    }
}
