package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.LocalQueueIds;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.QueueOptions;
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
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether new options or labels of queues would harm their clients, so that {@code --safe} can refuse the
 * change. It finds each {@link OptionChange} and {@link LabelChange}, reads the queue's recent use from the shards, and
 * returns the verdicts as {@link UseFinding}s.
 *
 * <p>It compares the <em>effective</em> options, which include those from the queue's policy. So moving a value between
 * a queue and its policy is no change. Safe for any thread.
 */
record QueueHarms(ControlService control, ShardUseSearch uses, Samples samples) {
    /**
     * The potentially harmful changes of one queue.
     *
     * @param parts its partitions as they are now
     * @param others the changes of anything but options, such as labels
     * @param after its effective options after the change
     * @param gainsExchange whether it gets its first dead-letter exchange. If that exchange leads to no queue, failed
     *     messages that are preserved now will be dropped
     */
    record Changed(
            List<QueuePart> parts,
            List<OptionChange> options,
            List<Other> others,
            QueueOptions after,
            boolean gainsExchange,
            GroupRoutes routes) {
        /** Finds the potentially harmful differences between these effective options. */
        static Changed of(
                List<QueuePart> parts,
                QueueOptions before,
                QueueOptions after,
                List<Other> others,
                GroupRoutes routes) {
            boolean gainsExchange = before.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty()
                    && !after.get(QueueOption.DEAD_LETTER_EXCHANGE).isEmpty();
            return new Changed(parts, OptionChange.between(before, after), others, after, gainsExchange, routes);
        }

        /** Returns whether its dead letters reach a queue after the change. */
        Future<Boolean> hasRoute() {
            String exchange = after.get(QueueOption.DEAD_LETTER_EXCHANGE);
            return exchange.isEmpty()
                    ? Future.succeededFuture(
                            !after.get(QueueOption.DEAD_LETTER_QUEUE).isEmpty())
                    : routes.leadsToQueue(exchange);
        }

        /** Like {@link #hasRoute}, but the bindings must also match the queue's dead-letter key if it has one. */
        Future<Boolean> hasRouteForKey() {
            String key = after.get(QueueOption.DEAD_LETTER_KEY);
            return key.isEmpty()
                    ? hasRoute()
                    : routes.leadsToQueue(
                            after.get(QueueOption.DEAD_LETTER_EXCHANGE), key.equals(QueueOption.EMPTY_KEY) ? "" : key);
        }

        Changed withoutRoutes() {
            return new Changed(
                    parts,
                    options.stream()
                            .filter(each -> each.rule().check() != HarmRule.Check.ROUTE)
                            .toList(),
                    others,
                    after,
                    gainsExchange,
                    routes);
        }

        boolean isEmpty() {
            return options.isEmpty() && others.isEmpty() && !gainsExchange;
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

    /**
     * A change that is not one of an option.
     *
     * @param change names the field and its values
     */
    record Other(HarmRule rule, String change, Function<OptionChange.Use, HarmVerdict> judge) {}

    /**
     * Judges the queues that both definitions of the tenant have. Also judges the temporary queues, which clients have
     * created, that a newly defined queue of the same name takes over.
     */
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
                QueueOptions was = each.parts.get(0).queue().options();
                each.after.get(QueueOption.MODES).entries().forEach((name, mode) -> {
                    if (was.get(QueueOption.FORM) != GroupForm.WORK
                            && OptionChange.isNewlyDeclared(name, was, each.after)) {
                        searches.add(ofFirstMode(before, each, name, mode));
                    }
                });
            }
            return Searches.all(searches);
        });
    }

    /** Judges the mode of a newly declared subscription, which clients may have created and may use already. */
    private Searches.Search ofFirstMode(TenantRecord tenant, Changed queue, String name, String mode) {
        String item = queue.item(tenant);
        String change = subject(queue) + ": the mode of subscription '" + name + "' ";
        HarmRule rule = HarmTable.of(Scope.QUEUE, QueueOption.MODES.label());
        Function<String, Future<List<UseFinding>>> ofUse = other -> uses.ofSubscriptions(
                        tenant, queue.parts, name, /* others= */ false, item)
                .get()
                .map(found -> found.stream()
                        .map(HarmVerdict::inUse)
                        .flatMap(each -> each.findings(item, change + "from " + other + " to " + mode, rule).stream())
                        .toList());
        return new Searches.Search(
                () -> PartitionCalls.each(
                                queue.parts,
                                part -> uses.shards()
                                        .subscription(
                                                part.group().shard(),
                                                part.group().id(),
                                                part.queue().id(),
                                                name))
                        .compose(found -> found.stream()
                                .flatMap(Optional::stream)
                                .map(each -> each.mode().label())
                                .filter(each -> !each.equals(mode))
                                .findFirst()
                                .map(ofUse)
                                .orElseGet(() -> Future.succeededFuture(List.of()))),
                () -> HarmVerdict.unknown(Searches.NO_RESPONSE).findings(item, change + "to " + mode, rule));
    }

    /**
     * Returns the search for a queue that loses its dead-letter route. If the queue's own options had that route, the
     * finding is a {@code LOSS}, which {@code --safe} always refuses. If they only override a policy's route, it is a
     * {@code SETTING}.
     */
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
        ShardUseSearch.SearchStep own = () -> uses.ofDeadLetterRoute(before, queue.parts, item)
                .get()
                .map(found -> found.stream().map(each -> each.withKind(kind)).toList());
        return new Searches.Search(
                ShardUseSearch.firstOf(List.of(own, ofRouteOfFallback(before, queue, item))),
                () -> List.of(UseFinding.unknown(item, subject(queue), Searches.NO_RESPONSE)
                        .withKind(kind)));
    }

    /**
     * Returns the search for a queue that loses its dead-letter route, and may be idle but gets the dead letters or
     * unroutable messages of something in use. An example is a retry queue.
     */
    ShardUseSearch.SearchStep ofRouteOfFallback(TenantRecord tenant, Changed queue, String item) {
        String change = subject(queue) + ": the loss of its dead-letter route";
        HarmRule rule = HarmTable.of(Scope.QUEUE, QueueOption.DEAD_LETTER_EXCHANGE.label());
        return () -> uses.ofFallback(tenant, queue.parts, queue.routes, item)
                .get()
                .map(found -> found.stream()
                        .flatMap(each -> HarmVerdict.inUse(each).findings(item, change, rule).stream())
                        .toList());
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
                                    edited.forEach(queue -> found.add(changed(
                                            tenant.parts(group.name(), queue.name()), queue, next, options, routes)));
                                    for (QueuePart part : temporary) {
                                        QueueRecord queue =
                                                next.queues().get(part.queue().name());
                                        // The consequences of the takeover name a lost dead-letter route.
                                        if (queue != null
                                                && QueueSurvey.canTakeOver(
                                                        part.queue().options(), queue.options())) {
                                            found.add(changed(List.of(part), queue, next, options, routes)
                                                    .withoutRoutes());
                                        }
                                    }
                                    return Future.succeededFuture(found);
                                })));
    }

    /**
     * Returns the temporary queues that have the names of new queues. A failure is ignored, because the forecast
     * reports an unavailable shard.
     */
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

    /**
     * Returns the function for a queue's effective options. If the policies cannot be read, it returns the queue's own
     * options; the forecast reports the unavailable shard.
     */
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

    /** @param group the queue's group after the change */
    private static Changed changed(
            List<QueuePart> parts,
            QueueRecord next,
            GroupRecord group,
            Function<QueueRecord, QueueOptions> options,
            GroupRoutes routes) {
        QueueRecord queue = parts.get(0).queue();
        List<Other> others = new ArrayList<>();
        LabelChange.between(queue.labels(), next.labels())
                .forEach(each -> others.add(new Other(each.rule(), each.describe(), each::judge)));
        QueueRecord target = next.deadLetterQueue().equals(queue.deadLetterQueue())
                ? null
                : group.queues().get(next.deadLetterQueue());
        if (target != null) {
            others.addAll(ofNewDeadLetterQueue(target.name(), options.apply(target)));
        }
        return Changed.of(parts, options.apply(queue), options.apply(next), others, routes);
    }

    /**
     * Returns a change to judge if the newly chosen dead-letter queue has a short TTL. That TTL itself does not change,
     * so no other check finds it.
     */
    private static List<Other> ofNewDeadLetterQueue(String name, QueueOptions target) {
        long lifeMs = QueueSurvey.lifeMs(target);
        if (lifeMs == 0 || lifeMs >= OptionChange.MIN_FALLBACK_TTL_MS || Forwarding.EXPIRED.isSetIn(target)) {
            return List.of();
        }
        return List.of(new Other(
                HarmTable.of(Scope.QUEUE, QueueOption.TTL_MS.label()),
                "the dead-letter queue " + name + ", whose messages expire after only " + lifeMs + " ms,",
                use -> {
                    UseFinding finding = use.finding();
                    return finding == null ? HarmVerdict.HARMLESS : HarmVerdict.inUse(finding);
                }));
    }

    /**
     * Returns the searches for all changes except lost dead-letter routes. The caller adds those, because their
     * findings name either the queue or a policy, depending on the request.
     */
    List<Searches.Search> searches(TenantRecord tenant, List<Changed> changed) {
        List<Searches.Search> searches = new ArrayList<>();
        for (Changed all : changed) {
            Changed queue = all.withoutRoutes();
            if (queue.gainsExchange) {
                searches.add(ofFirstExchange(tenant, queue));
            }
            if (!queue.options.isEmpty() || !queue.others.isEmpty()) {
                searches.add(new Searches.Search(
                        () -> use(tenant, queue).map(use -> findings(tenant, queue, use)),
                        () -> findings(tenant, queue, null)));
            }
        }
        return searches;
    }

    private Searches.Search ofFirstExchange(TenantRecord tenant, Changed queue) {
        String item = queue.item(tenant);
        String option = QueueOption.DEAD_LETTER_EXCHANGE.label();
        Function<HarmVerdict, List<UseFinding>> findings = verdict -> verdict.findings(
                item,
                subject(queue) + ": " + option + " from none to " + queue.after.get(QueueOption.DEAD_LETTER_EXCHANGE),
                HarmTable.of(Scope.QUEUE, option));
        String key = queue.after.get(QueueOption.DEAD_LETTER_KEY);
        String loss = "that exchange does not exist or leads to no queue" + (key.isEmpty() ? "" : " for the key " + key)
                + ", so dead letters would be dropped, and ";
        return new Searches.Search(
                () -> queue.hasRouteForKey()
                        .compose(leads -> leads
                                ? Future.succeededFuture(List.<UseFinding>of())
                                : ShardUseSearch.firstOf(List.of(
                                                uses.ofQueue(tenant, queue.parts, item),
                                                uses.ofFallback(tenant, queue.parts, queue.routes, item)))
                                        .get())
                        .map(found -> found.isEmpty()
                                ? found
                                : findings.apply(
                                        HarmVerdict.harmful(loss + found.get(0).what()))),
                () -> findings.apply(HarmVerdict.unknown(Searches.NO_RESPONSE)));
    }

    private Future<OptionChange.Use> use(TenantRecord tenant, Changed queue) {
        Future<QueueLoad> load = control.state().has(FormatFeature.QUEUE_INSIGHTS)
                ? QueueLoad.read(uses.shards(), queue.parts)
                : Future.succeededFuture(QueueLoad.NONE);
        Peak peak = samples.peak(tenant.name());
        String item = queue.item(tenant);
        return load.compose(loaded -> {
            Future<List<UseFinding>> own =
                    uses.ofQueue(tenant, queue.parts, item).get();
            Future<List<UseFinding>> fallback = loaded.hasConsumer()
                    ? Future.succeededFuture(List.of())
                    : uses.ofFallback(tenant, queue.parts, queue.routes, item).get();
            Future<Boolean> hasRoute = queue.hasRoute();
            return Future.all(own, fallback, hasRoute)
                    .map(done -> new OptionChange.Use(
                            firstOrNull((own.result().isEmpty() ? fallback : own).result()),
                            loaded,
                            peak.averageBytes(),
                            peak.misses(tenant.createdMs(), QueueLoad.MIN_RECORD_MS),
                            firstOrNull(fallback.result()),
                            hasRoute.result()));
        });
    }

    private static @Nullable UseFinding firstOrNull(List<UseFinding> found) {
        return found.isEmpty() ? null : found.get(0);
    }

    /** @param use null if the queue could not be examined */
    private static List<UseFinding> findings(TenantRecord tenant, Changed queue, OptionChange.@Nullable Use use) {
        List<Other> changes = new ArrayList<>();
        queue.options.forEach(each -> changes.add(new Other(each.rule(), each.describe(), each::judge)));
        changes.addAll(queue.others);
        List<UseFinding> found = new ArrayList<>();
        for (Other each : changes) {
            HarmVerdict verdict = use == null ? HarmVerdict.unjudged(each.rule) : each.judge.apply(use);
            found.addAll(verdict.findings(queue.item(tenant), subject(queue) + ": " + each.change, each.rule));
        }
        return found;
    }

    private static String subject(Changed queue) {
        return "queue " + QueuePart.addressOf(queue.parts);
    }

    /**
     * Judges the move of a queue group that is in use from disk into memory. Its finding is a {@code LOSS}, so
     * {@code --safe} refuses it even if the request does not check settings. The forecast counts the stored messages.
     */
    Future<List<UseFinding>> ofMoveToMemory(TenantRecord tenant, GroupRecord group) {
        String item = ItemNames.group(tenant.name(), group.name());
        String subject = "group " + group.name();
        Function<HarmVerdict, List<UseFinding>> findings =
                verdict -> verdict
                        .findings(item, subject + ": storage from disk to memory", HarmTable.of(Scope.GROUP, "storage"))
                        .stream()
                        .map(found -> found.withKind(UseFinding.Kind.LOSS))
                        .toList();
        String loss = "each restart or change of leader drops all its messages, and ";
        return uses.ofGroups(tenant, List.of(group), subject, item)
                .get()
                .map(found -> found.isEmpty()
                        ? HarmVerdict.HARMLESS
                        : HarmVerdict.harmful(loss + found.get(0).what()))
                .otherwise(HarmVerdict.unknown(Searches.NO_RESPONSE))
                .map(findings);
    }
}
