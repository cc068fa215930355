package io.sluice.gatewaysqs.queue;

import io.sluice.protocol.Names;
import io.sluice.protocol.QueueAddress;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which queue of a tenant a name, URL or ARN means.
 *
 * <p>Queues of the key's home group have their own name, those of other groups {@code group--queue}.
 *
 * @param account number of the tenant in URLs and ARNs
 * @param home group of queues whose name has no group
 * @param groups all groups of the tenant
 */
public record QueueNames(String account, String home, Set<String> groups) {
    /** Stands between group and queue. */
    public static final String BETWEEN = "--";

    /** Account in the URLs of test servers. It is no tenant's. */
    private static final String NOBODY = "000000000000";

    private static final Pattern AMAZON = Pattern.compile("https?://[^/]+\\.amazonaws\\.com(\\.cn)?/.*");
    private static final String ARN = "arn:aws:sqs:";
    private static final int ARN_PARTS = 6;

    /** The address that a name stands for, whether there is such a queue or not; null where none can have it. */
    public @Nullable QueueAddress ofName(String name) {
        // The search below takes time quadratic in the name's length.
        if (name.length() > Names.MAX_CHARS + BETWEEN.length() + Names.MAX_QUEUE_CHARS) {
            return null;
        }
        String group = home;
        String queue = name;
        for (int at = name.indexOf(BETWEEN, 1); at > 0; at = name.indexOf(BETWEEN, at + 1)) {
            if (groups.contains(name.substring(0, at)) && Names.isValidQueue(name.substring(at + BETWEEN.length()))) {
                group = name.substring(0, at);
                queue = name.substring(at + BETWEEN.length());
            }
        }
        return Names.isValid(group) && Names.isValidQueue(queue) ? new QueueAddress(group, queue) : null;
    }

    /**
     * As {@link #ofName}, for what {@link #url} returned on any host, or only its path or name. A URL of Amazon or of a
     * test server means the tenant's queue of that name, so applications can keep what stands in their settings.
     */
    public @Nullable QueueAddress ofUrl(String url) {
        String plain = url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
        String name = plain.substring(plain.lastIndexOf('/') + 1);
        String before = plain.substring(0, Math.max(0, plain.length() - name.length() - 1));
        String owner = before.substring(before.lastIndexOf('/') + 1);
        boolean own = owner.isEmpty() && !before.contains("/") || owner.equals(account) || owner.equals(NOBODY);
        return own || AMAZON.matcher(plain).matches() ? ofName(name) : null;
    }

    /** As {@link #ofName}, for an ARN of any region and account: none means a queue of another tenant. */
    public @Nullable QueueAddress ofArn(String arn) {
        String[] parts = arn.split(":", -1);
        return arn.startsWith("arn:") && parts.length == ARN_PARTS && parts[2].equals("sqs")
                ? ofName(parts[ARN_PARTS - 1])
                : null;
    }

    /** What clients call the queue. */
    public String name(QueueAddress queue) {
        String prefixed = queue.group() + BETWEEN + queue.queue();
        boolean plain = queue.group().equals(home) && queue.equals(ofName(queue.queue()));
        return plain ? queue.queue() : prefixed;
    }

    /** @param base scheme and host of queue URLs */
    public String url(String base, QueueAddress queue) {
        return base + "/" + account + "/" + name(queue);
    }

    public String arn(String region, QueueAddress queue) {
        return ARN + region + ":" + account + ":" + name(queue);
    }
}
