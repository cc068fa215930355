package io.sluice.tenantmanager.directory;

import io.sluice.protocol.Partitions;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.TopicRules;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@link Permissions} by parsing their texts once into patterns. The texts are {@code publish:GROUP/QUEUE},
 * {@code consume:GROUP/QUEUE} and {@code manage:GROUP/QUEUE}, with {@code *} for any characters, and
 * {@code manage:keys}. Immutable.
 */
public final class CompiledPermissions implements Permissions {
    private static final Pattern FORM =
            Pattern.compile("(publish|consume|manage):[a-z0-9._*-]{1,64}/[A-Za-z0-9._*-]{1,80}");

    private static final String KEYS = "manage:keys";

    private final List<String> texts;
    private final Rule[] publish;
    private final Rule[] consume;
    private final Rule[] manage;
    private final boolean managesKeys;
    private final TopicRules publishTopics;
    private final TopicRules consumeTopics;
    private final @Nullable Permissions withAllTopics;

    private record Rule(Glob group, Glob queue) {
        boolean matches(String groupName, String queueName) {
            return covers(groupName) && queue.matches(queueName);
        }

        boolean covers(String groupName) {
            return group.matches(Partitions.home(groupName));
        }
    }

    private CompiledPermissions(List<String> permissions) {
        this.texts = List.copyOf(permissions);
        this.publish = rules("publish:", permissions);
        this.consume = rules("consume:", permissions);
        this.manage = rules("manage:", permissions);
        this.managesKeys = permissions.contains(KEYS);
        this.publishTopics = TopicRules.of("publish:", permissions);
        this.consumeTopics = TopicRules.of("consume:", permissions);
        this.withAllTopics = widen(permissions);
    }

    /**
     * Computes the result of {@link #withAllTopics}, or null if that adds nothing. It adds the permission to publish
     * even for a key that may only consume, because such a session also sends transactions.
     */
    private @Nullable Permissions widen(List<String> permissions) {
        String group = TopicRules.QUEUE.group();
        String queue = TopicRules.QUEUE.queue();
        boolean any = mayPublishIn(group)
                || mayConsumeIn(group)
                || permissions.stream().anyMatch(TopicRules::isRule);
        if (!any || mayPublish(group, queue) && mayConsume(group, queue)) {
            return null;
        }
        List<String> all = new ArrayList<>(permissions);
        all.addAll(List.of("publish:" + TopicRules.QUEUE, "consume:" + TopicRules.QUEUE));
        return new CompiledPermissions(all);
    }

    /** Returns why a permission's text is invalid and how to write it, or null if it is valid. */
    public static @Nullable String problem(String permission) {
        if (TopicRules.isRule(permission)) {
            return TopicRules.problem(permission);
        }
        return FORM.matcher(permission).matches() || permission.equals(KEYS)
                ? null
                : "'" + permission
                        + "' is not a permission: write publish:GROUP/QUEUE, consume:GROUP/QUEUE or manage:GROUP/QUEUE,"
                        + " * for any characters, for example publish:orders/*; or manage:keys";
    }

    /** @param permissions each without a {@link #problem} */
    public static CompiledPermissions of(List<String> permissions) {
        return new CompiledPermissions(permissions);
    }

    private static Rule[] rules(String verb, List<String> permissions) {
        List<Rule> rules = new ArrayList<>();
        for (String permission : permissions) {
            int slash = permission.indexOf('/');
            if (permission.startsWith(verb) && slash > 0 && !TopicRules.isRule(permission)) {
                Rule rule = new Rule(
                        new Glob(permission.substring(verb.length(), slash)),
                        new Glob(permission.substring(slash + 1)));
                if (rule.group().isAll() && rule.queue().isAll()) {
                    return new Rule[] {rule};
                }
                rules.add(rule);
            }
        }
        return rules.toArray(Rule[]::new);
    }

    @Override
    public List<String> texts() {
        return texts;
    }

    @Override
    public boolean mayPublish(String group, String queue) {
        return any(publish, group, queue);
    }

    @Override
    public boolean mayPublishIn(String group) {
        for (Rule rule : publish) {
            if (rule.covers(group)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public boolean mayConsume(String group, String queue) {
        return any(consume, group, queue);
    }

    @Override
    public boolean mayConsumeIn(String group) {
        return Arrays.stream(consume).anyMatch(rule -> rule.covers(group));
    }

    @Override
    public boolean mayManage(String group, String queue) {
        return any(manage, group, queue);
    }

    @Override
    public boolean mayManageKeys() {
        return managesKeys;
    }

    @Override
    public TopicRules publishTopics() {
        return publishTopics;
    }

    @Override
    public TopicRules consumeTopics() {
        return consumeTopics;
    }

    @Override
    public Permissions withAllTopics() {
        return withAllTopics == null ? this : withAllTopics;
    }

    private static boolean any(Rule[] rules, String group, String queue) {
        for (Rule rule : rules) {
            if (rule.matches(group, queue)) {
                return true;
            }
        }
        return false;
    }
}
