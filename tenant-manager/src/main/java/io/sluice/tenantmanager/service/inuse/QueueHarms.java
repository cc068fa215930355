package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.QueueOptions;
import io.sluice.protocol.RabbitArguments;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.samples.Peak;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.HomePolicies;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Compares changes of the effective options and the labels of queues with the use of these queues. The effective
 * options include those of the queue's policy, so a value may move between a queue and a policy. Safe for any thread.
 */
record QueueHarms(ControlService control, ShardUseSearch uses, Samples samples) {
    /** Adapters recognize their queues by these labels. */
    private static final List<String> MARKERS =
            List.of(RabbitArguments.LABEL, KafkaNames.MARK, "amqp.queue", "amqp.form");

    private static final Pattern PROTOCOL_LABEL = Pattern.compile("(amqp|kafka|sqs)\\..*(?<!Timestamp)");

    /**
     * The harmful changes of one queue.
     *
     * @param parts its partitions as they are now
     * @param others changes of what is no option
     */
    record Changed(List<QueuePart> parts, List<OptionChange> options, List<Other> others) {
        boolean isEmpty() {
            return options.isEmpty() && others.isEmpty();
        }

        boolean losesRoute() {
            return options.stream().anyMatch(each -> each.rule().check() == HarmRule.Check.ROUTE);
        }

        String item(TenantRecord tenant) {
            return ItemNames.queue(
                    tenant.name(),
                    parts.get(0).group().name(),
                    parts.get(0).queue().name());
        }
    }

    /** @param refuses whether the change is harmful for a queue in use; otherwise it gets a warning */
    record Other(HarmRule rule, String change, boolean refuses) {
        Judgement judge(String evidence) {
            return refuses ? Judgement.harmful(evidence) : Judgement.warning(evidence);
        }
    }

    /** Judges the queues that both definitions have. */
    Future<List<UseFinding>> ofDefinition(TenantRecord before, TenantRecord after, Assumption assumed) {
        Future<List<Changed>> all = Future.succeededFuture(new ArrayList<>());
        for (GroupRecord group : before.homeGroups().values()) {
            List<QueueRecord> edited = after.groups().getOrDefault(group.name(), group).queues().values().stream()
                    .filter(next -> isEdited(group.queues().get(next.name()), next))
                    .toList();
            if (!edited.isEmpty()) {
                Future<Function<QueueRecord, QueueOptions>> effective = effective(group, assumed);
                all = all.compose(found -> effective.compose(options -> control.runOnWorker(() -> {
                    edited.forEach(next -> found.add(changed(before.parts(group.name(), next.name()), next, options)));
                    return Future.succeededFuture(found);
                })));
            }
        }
        return all.compose(changed -> {
            List<Searches.Search> searches = new ArrayList<>(searches(before, changed));
            for (Changed each : changed) {
                if (each.losesRoute()) {
                    String item = each.item(before);
                    searches.add(new Searches.Search(
                            uses.ofDeadLetterRoute(before, each.parts, item),
                            () -> List.of(UseFinding.unknown(item, subject(each), Searches.NO_RESPONSE))));
                }
            }
            return Searches.all(searches);
        });
    }

    private static boolean isEdited(@Nullable QueueRecord queue, QueueRecord next) {
        return queue != null
                && queue.ready()
                && !(queue.options().equals(next.options()) && queue.labels().equals(next.labels()));
    }

    /** Without the policies, the own options are judged. The count of messages reports the silent shard. */
    private Future<Function<QueueRecord, QueueOptions>> effective(GroupRecord group, Assumption assumed) {
        Function<QueueRecord, QueueOptions> own = QueueRecord::options;
        return control.state().has(FormatFeature.PARTITION_POLICIES)
                ? HomePolicies.<Function<QueueRecord, QueueOptions>>read(
                                uses.shards(),
                                group,
                                policies -> assumed.in(group).applyTo(policies)::effective)
                        .otherwise(own)
                : Future.succeededFuture(own);
    }

    private static Changed changed(
            List<QueuePart> parts, QueueRecord next, Function<QueueRecord, QueueOptions> options) {
        QueueRecord queue = parts.get(0).queue();
        List<Other> labels = new ArrayList<>();
        queue.labels().forEach((name, value) -> {
            String now = next.labels().get(name);
            if (!value.equals(now)
                    && (MARKERS.contains(name) || PROTOCOL_LABEL.matcher(name).matches())) {
                labels.add(new Other(
                        HarmTable.of(Scope.QUEUE, "labels"),
                        (now == null ? "removing" : "changing") + " the label " + name,
                        now == null && MARKERS.contains(name) || name.equals(RabbitArguments.LABEL)));
            }
        });
        return new Changed(parts, OptionChange.between(options.apply(queue), options.apply(next)), labels);
    }

    /** Returns the searches for all changes but those of dead-letter routes, whose item depends on the request. */
    List<Searches.Search> searches(TenantRecord tenant, List<Changed> changed) {
        List<Searches.Search> searches = new ArrayList<>();
        for (Changed all : changed) {
            List<OptionChange> options = all.options.stream()
                    .filter(each -> each.rule().check() != HarmRule.Check.ROUTE)
                    .toList();
            Changed queue = new Changed(all.parts, options, all.others);
            if (!queue.isEmpty()) {
                searches.add(new Searches.Search(
                        () -> use(tenant, queue).map(use -> judge(tenant, queue, use)),
                        () -> findings(tenant, queue, OptionChange::unjudged, Searches.NO_RESPONSE)));
            }
        }
        return searches;
    }

    private Future<OptionChange.Use> use(TenantRecord tenant, Changed queue) {
        Future<QueueLoad> load = control.state().has(FormatFeature.QUEUE_INSIGHTS)
                ? QueueLoad.read(uses.shards(), queue.parts)
                : Future.succeededFuture(QueueLoad.NONE);
        Peak peak = samples.peak(tenant.name());
        return load.compose(loaded -> uses.ofQueue(tenant, queue.parts, queue.item(tenant))
                .get()
                .map(found -> new OptionChange.Use(
                        found.isEmpty() ? null : found.get(0),
                        loaded,
                        peak.averageBytes(),
                        peak.misses(tenant.createdMs(), QueueLoad.MIN_RECORD_MS))));
    }

    private static List<UseFinding> judge(TenantRecord tenant, Changed queue, OptionChange.Use use) {
        UseFinding finding = use.finding();
        return findings(tenant, queue, change -> change.judge(use), finding == null ? null : finding.what());
    }

    /** @param evidence of the queue's use; null if it is unused */
    private static List<UseFinding> findings(
            TenantRecord tenant, Changed queue, Function<OptionChange, Judgement> judge, @Nullable String evidence) {
        String item = queue.item(tenant);
        String subject = subject(queue) + ": ";
        List<UseFinding> found = new ArrayList<>();
        for (OptionChange each : queue.options) {
            found.addAll(judge.apply(each).findings(item, subject + each.describe(), each.rule()));
        }
        if (evidence != null) {
            for (Other each : queue.others) {
                found.addAll(each.judge(evidence).findings(item, subject + each.change, each.rule));
            }
        }
        return found;
    }

    private static String subject(Changed queue) {
        return "queue " + QueuePart.addressOf(queue.parts);
    }

    /** Judges the move of a group from disk into memory. */
    Future<List<UseFinding>> ofMoveToMemory(TenantRecord tenant, GroupRecord group) {
        String item = ItemNames.group(tenant.name(), group.name());
        String subject = "group " + group.name();
        Function<Judgement, List<UseFinding>> findings = judgement -> judgement.findings(
                item, subject + ": storage from disk to memory", HarmTable.of(Scope.GROUP, "storage"));
        String loss = "each restart or change of leader drops all its messages, and ";
        return new Surveys(control.state(), uses.shards())
                .all(group)
                .map(found -> found.queues().stream()
                        .mapToLong(QueueSurvey.Surveyed::messages)
                        .sum())
                .compose(count -> count > 0
                        ? Future.succeededFuture(Judgement.harmful(loss + "it has " + plural(count, "message")))
                        : uses.ofGroups(tenant, List.of(group), subject, item)
                                .get()
                                .map(found -> found.isEmpty()
                                        ? Judgement.HARMLESS
                                        : Judgement.harmful(loss + found.get(0).what())))
                .otherwise(Judgement.unknown(Searches.NO_RESPONSE))
                .map(findings);
    }
}
