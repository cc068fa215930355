package io.sluice.tenantmanager.service.inuse;

import static io.sluice.tenantmanager.service.forecast.Consequence.plural;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.KafkaNames;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOption;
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
     * @param first its dead-letter exchange if it had none before, or null
     */
    record Changed(
            List<QueuePart> parts,
            List<OptionChange> options,
            List<Other> others,
            @Nullable FirstExchange first) {
        /** Compares effective options. */
        static Changed of(
                List<QueuePart> parts,
                QueueOptions before,
                QueueOptions after,
                List<Other> others,
                GroupRoutes routes) {
            String exchange = after.get(QueueOption.DEAD_LETTER_EXCHANGE);
            boolean isFirst = before.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty() && !exchange.isEmpty();
            return new Changed(
                    parts,
                    OptionChange.between(before, after),
                    others,
                    isFirst ? new FirstExchange(exchange, routes) : null);
        }

        Changed withoutRoutes() {
            return new Changed(
                    parts,
                    options.stream()
                            .filter(each -> each.rule().check() != HarmRule.Check.ROUTE)
                            .toList(),
                    others,
                    first);
        }

        boolean isEmpty() {
            return options.isEmpty() && others.isEmpty() && first == null;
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

    /** A queue's first dead-letter exchange. If it leads to no queue, the messages that stay now will be dropped. */
    record FirstExchange(String name, GroupRoutes routes) {}

    /** @param refuses whether the change is harmful for a queue in use; otherwise it gets a warning */
    record Other(HarmRule rule, String change, boolean refuses) {
        Judgement judge(String evidence) {
            return refuses ? Judgement.harmful(evidence) : Judgement.warning(evidence);
        }
    }

    /** Judges the queues that both definitions have, and the temporary queues that new queues take over. */
    Future<List<UseFinding>> ofDefinition(TenantRecord before, TenantRecord after, Assumption assumed) {
        Future<List<Changed>> all = Future.succeededFuture(new ArrayList<>());
        for (GroupRecord group : before.homeGroups().values()) {
            GroupRecord next = after.groups().getOrDefault(group.name(), group);
            if (!next.queues().equals(group.queues())) {
                Future<List<Changed>> inGroup = changedIn(before, group, next, assumed);
                all = all.compose(found -> inGroup.map(found::addAll).map(found));
            }
        }
        return all.compose(changed -> {
            List<Searches.Search> searches = new ArrayList<>(searches(before, changed));
            for (Changed each : changed) {
                if (each.losesRoute()) {
                    searches.add(ofLostRoute(before, after, each));
                }
            }
            return Searches.all(searches);
        });
    }

    /** The loss of the queue's own route stops every safe change. Overriding a policy's route counts as a setting. */
    private Searches.Search ofLostRoute(TenantRecord before, TenantRecord after, Changed queue) {
        QueuePart part = queue.parts.get(0);
        QueueOptions next = after.parts(part.group().name(), part.queue().name())
                .get(0)
                .queue()
                .options();
        boolean losesOwn = OptionChange.between(part.queue().options(), next).stream()
                .anyMatch(each -> each.rule().check() == HarmRule.Check.ROUTE);
        UseFinding.Kind kind = losesOwn ? UseFinding.Kind.LOSS : UseFinding.Kind.SETTING;
        String item = queue.item(before);
        return new Searches.Search(
                () -> uses.ofDeadLetterRoute(before, queue.parts, item)
                        .get()
                        .map(found ->
                                found.stream().map(each -> each.withKind(kind)).toList()),
                () -> List.of(UseFinding.unknown(item, subject(queue), Searches.NO_RESPONSE)
                        .withKind(kind)));
    }

    private Future<List<Changed>> changedIn(
            TenantRecord tenant, GroupRecord group, GroupRecord next, Assumption assumed) {
        List<QueueRecord> edited = next.queues().values().stream()
                .filter(queue -> isEdited(group.queues().get(queue.name()), queue))
                .toList();
        GroupRoutes routes = new GroupRoutes(uses, group, assumed.in(group).routing());
        return namesakes(group, next)
                .compose(temporary -> edited.isEmpty() && temporary.isEmpty()
                        ? Future.succeededFuture(List.<Changed>of())
                        : effective(group, assumed)
                                .compose(options -> control.runOnWorker(() -> {
                                    List<Changed> found = new ArrayList<>();
                                    edited.forEach(queue -> found.add(
                                            changed(tenant.parts(group.name(), queue.name()), queue, options, routes)));
                                    for (QueuePart part : temporary) {
                                        QueueRecord queue =
                                                next.queues().get(part.queue().name());
                                        // The consequences of the takeover name a lost dead-letter route.
                                        if (queue != null
                                                && QueueSurvey.canTakeOver(
                                                        part.queue().options(), queue.options())) {
                                            found.add(changed(List.of(part), queue, options, routes)
                                                    .withoutRoutes());
                                        }
                                    }
                                    return Future.succeededFuture(found);
                                })));
    }

    /** Returns the temporary queues that have the names of new queues. The count of messages reports a silent shard. */
    private Future<List<QueuePart>> namesakes(GroupRecord group, GroupRecord next) {
        List<QueueSurvey.Proposed> added = next.queues().keySet().stream()
                .filter(name -> !group.queues().containsKey(name))
                .map(name -> QueueSurvey.Proposed.unchanged(LocalQueueIds.of(group.id(), name)))
                .toList();
        return added.isEmpty() || !group.ready() || !control.state().has(FormatFeature.LOSSLESS_REDEFINITION)
                ? Future.succeededFuture(List.of())
                : new Surveys(control.state(), uses.shards())
                        .some(group, added)
                        .map(survey -> ShardUseSearch.temporaryQueues(group, survey))
                        .otherwise(List.<QueuePart>of());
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
            List<QueuePart> parts, QueueRecord next, Function<QueueRecord, QueueOptions> options, GroupRoutes routes) {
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
        return Changed.of(parts, options.apply(queue), options.apply(next), labels, routes);
    }

    /** Returns the searches for all changes but lost dead-letter routes, whose item depends on the request. */
    List<Searches.Search> searches(TenantRecord tenant, List<Changed> changed) {
        List<Searches.Search> searches = new ArrayList<>();
        for (Changed all : changed) {
            Changed queue = all.withoutRoutes();
            if (queue.first != null) {
                searches.add(ofFirstExchange(tenant, queue, queue.first));
            }
            if (!queue.options.isEmpty() || !queue.others.isEmpty()) {
                searches.add(new Searches.Search(
                        () -> use(tenant, queue).map(use -> judge(tenant, queue, use)),
                        () -> findings(tenant, queue, OptionChange::unjudged, Searches.NO_RESPONSE)));
            }
        }
        return searches;
    }

    private Searches.Search ofFirstExchange(TenantRecord tenant, Changed queue, FirstExchange first) {
        String item = queue.item(tenant);
        String option = QueueOption.DEAD_LETTER_EXCHANGE.label();
        Function<Judgement, List<UseFinding>> findings = judgement -> judgement.findings(
                item,
                subject(queue) + ": " + option + " from none to " + first.name,
                HarmTable.of(Scope.QUEUE, option));
        String loss = "that exchange does not exist or leads to no queue, so dead letters would be dropped, and ";
        return new Searches.Search(
                () -> first.routes
                        .leadsToQueue(first.name)
                        .compose(leads -> leads
                                ? Future.succeededFuture(List.<UseFinding>of())
                                : uses.ofQueue(tenant, queue.parts, item).get())
                        .map(found -> found.isEmpty()
                                ? found
                                : findings.apply(
                                        Judgement.harmful(loss + found.get(0).what()))),
                () -> findings.apply(Judgement.unknown(Searches.NO_RESPONSE)));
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

    /** Judges the move of a group from disk into memory. Every safe change is refused for this loss. */
    Future<List<UseFinding>> ofMoveToMemory(TenantRecord tenant, GroupRecord group) {
        String item = ItemNames.group(tenant.name(), group.name());
        String subject = "group " + group.name();
        Function<Judgement, List<UseFinding>> findings =
                judgement -> judgement
                        .findings(item, subject + ": storage from disk to memory", HarmTable.of(Scope.GROUP, "storage"))
                        .stream()
                        .map(found -> found.withKind(UseFinding.Kind.LOSS))
                        .toList();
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
