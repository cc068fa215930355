package io.sluice.tenantmanager.service.inuse;

import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.queuegroups.api.MatchSurvey;
import io.sluice.queuegroups.api.QueuePast;
import io.sluice.queuegroups.api.QueueStats;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.queuegroups.api.UsePage;
import io.sluice.tenantmanager.admission.Usage;
import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.CompressionChoice;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.limits.Plan;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueuePart;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.lists.KeyUseList;
import io.sluice.tenantmanager.samples.Peak;
import io.sluice.tenantmanager.samples.Samples;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.forecast.UseFinding;
import io.sluice.tenantmanager.service.inspect.MatchChange;
import io.sluice.tenantmanager.service.inspect.PartitionCalls;
import io.sluice.tenantmanager.service.inspect.Surveys;
import io.sluice.tenantmanager.service.inuse.HarmRule.Scope;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether lower limits would throttle or reject a tenant's clients, so that {@code --safe} can refuse the
 * change. It compares each {@link LimitChange} with the tenant's {@link Peak}, which is its greatest use in the whole
 * cluster within about the last hour.
 *
 * <p>This node has the peaks in memory. Shards or other nodes are queried for the limit of a single queue group, queue
 * or API key, for the storage that changed filters need, and while this node's record is too short after its start.
 * Safe for any thread.
 *
 * @param usage returns the present use of the tenant with that id
 */
record LimitHarms(
        ControlService control, ShardUseSearch uses, Samples samples, LongFunction<Usage> usage, KeyUseList keys) {
    private static final String OVER_RATE = "overRate";

    /** A rule for a group with more partitions than this is compared with the whole tenant's rate. */
    private static final int MAX_PARTITIONS = 200;

    Future<List<UseFinding>> ofTenant(TenantRecord before, TenantRecord after, Assumption assumed) {
        LimitSettings plan = Objects.requireNonNullElseGet(assumed.plan(), () -> limitsOf(after.plan()));
        List<Searches.Search> searches = searches(before, plan, after.limits(), null);
        if (after.weight() < before.weight() && samples.peak(before.name()).isActive()) {
            List<UseFinding> found = HarmVerdict.warning("the tenant gets less of a saturated shard")
                    .findings(
                            "",
                            "weight from " + before.weight() + " to " + after.weight(),
                            HarmTable.of(Scope.TENANT, "weight"));
            searches.add(new Searches.Search(() -> Future.succeededFuture(found), () -> found));
        }
        Amount quota = LimitChange.effective(plan, after.limits(), LimitName.STORAGE_BYTES);
        List<MatchChange> matches = quota.unlimited() || !control.state().has(FormatFeature.CHANGED_MATCHES)
                ? List.of()
                : MatchChange.between(before, after);
        if (!matches.isEmpty()) {
            searches.add(new Searches.Search(
                    () -> ofCopies(before, matches, quota.value()),
                    () -> copyFindings(before, matches, HarmVerdict.unknown(Searches.NO_RESPONSE))));
        }
        return Searches.all(searches);
    }

    /**
     * Checks whether the storage quota suffices for changed filters. Subscriptions of a topic share their stored
     * backlog. One whose filter changes gets its own copy, so those bytes count twice until it has read them.
     */
    private Future<List<UseFinding>> ofCopies(TenantRecord tenant, List<MatchChange> matches, long quotaBytes) {
        List<MatchChange> copying = new ArrayList<>();
        Future<Long> total = Future.succeededFuture(0L);
        for (MatchChange match : matches) {
            total = total.compose(earlier -> match.survey(uses.shards()).map(found -> {
                long bytes = found.stream().mapToLong(MatchSurvey::copiedBytes).sum();
                if (bytes > 0) {
                    copying.add(match);
                }
                return earlier + bytes;
            }));
        }
        return total.map(bytes -> {
            long stored = current(tenant, LimitName.STORAGE_BYTES);
            String evidence = "the tenant stores " + stored + " bytes, up to " + bytes
                    + " of them would count twice, and its quota storageBytes is " + quotaBytes;
            return copyFindings(tenant, copying, HarmVerdict.of(quotaBytes, stored + bytes, evidence));
        });
    }

    private static List<UseFinding> copyFindings(TenantRecord tenant, List<MatchChange> matches, HarmVerdict verdict) {
        HarmRule rule = HarmTable.of(Scope.LIMIT, LimitName.STORAGE_BYTES.label());
        return matches.stream()
                .flatMap(match -> verdict
                        .findings(
                                ItemNames.subscription(tenant.name(), match.path()),
                                "the new filter or selector of subscription '" + match.name() + "' of "
                                        + QueuePart.addressOf(match.parts()),
                                rule)
                        .stream())
                .toList();
    }

    Future<List<UseFinding>> ofPlan(ControlCommand.PutPlan put) {
        LimitSettings plan = limitsOf(put.plan()).patched(put.limits());
        return control.runOnWorker(() -> Searches.all(control.state().tenants().values().stream()
                .filter(tenant -> tenant.plan().equals(put.plan()))
                .flatMap(tenant -> searches(tenant, plan, tenant.limits(), put.plan()).stream())
                .toList()));
    }

    private LimitSettings limitsOf(String name) {
        Plan plan = control.state().plan(name);
        return plan == null ? LimitSettings.NONE : plan.limits();
    }

    /** @param changedPlan the name of the plan if the request changes it, or null if the request changes the tenant */
    private List<Searches.Search> searches(
            TenantRecord tenant, LimitSettings plan, LimitSettings own, @Nullable String changedPlan) {
        Naming naming = new Naming(tenant.name(), changedPlan);
        List<Searches.Search> searches = new ArrayList<>();
        for (LimitChange change : LimitChange.between(limitsOf(tenant.plan()), tenant.limits(), plan, own)) {
            searches.add(new Searches.Search(
                    () -> judge(tenant, change).map(found -> naming.findings(change, found)),
                    () -> naming.findings(change, HarmVerdict.unknown(Searches.NO_RESPONSE))));
        }
        if (plan.with(own).toLimits().rejectOverRate()
                && !control.state().effectiveLimits(tenant).toLimits().rejectOverRate()) {
            List<UseFinding> found = naming.findings(
                    List.of(OVER_RATE),
                    OVER_RATE + " from pace to reject",
                    HarmTable.of(Scope.LIMIT, OVER_RATE),
                    rejecting(samples.peak(tenant.name())));
            searches.add(new Searches.Search(() -> Future.succeededFuture(found), () -> found));
        }
        if (plan.with(own).compresses()
                && !control.state().effectiveLimits(tenant).compresses()) {
            List<UseFinding> found = naming.findings(
                    List.of(CompressionChoice.FIELD),
                    "compression from none to zstd",
                    HarmTable.of(Scope.TENANT, CompressionChoice.FIELD),
                    compressing(tenant));
            searches.add(new Searches.Search(() -> Future.succeededFuture(found), () -> found));
        }
        return searches;
    }

    private static HarmVerdict compressing(TenantRecord tenant) {
        return tenant.homeGroups().values().stream()
                .flatMap(group -> group.queues().values().stream()
                        .filter(queue -> LabelChange.asksForZstd(queue.labels()))
                        .map(queue -> group.name() + "/" + queue.name()))
                .findFirst()
                .map(topic -> HarmVerdict.warning("topics with compression.type=zstd, such as " + topic
                        + ", are then fetched with zstd, and a Kafka consumer without that codec fails"))
                .orElse(HarmVerdict.HARMLESS);
    }

    /**
     * Gives findings the names by which {@code --allow} permits them. For the change of a plan, the name is that of the
     * plan, so that one name permits the change for hundreds of tenants.
     */
    private record Naming(String tenant, @Nullable String plan) {
        List<UseFinding> findings(LimitChange change, HarmVerdict verdict) {
            String path = change.limit().label() + (change.isOfTenant() ? "" : "/" + change.scope());
            return findings(List.of(path.split("/")), change.describe(), change.rule(), verdict);
        }

        List<UseFinding> findings(List<String> path, String change, HarmRule rule, HarmVerdict verdict) {
            String[] parts = path.toArray(String[]::new);
            return plan == null
                    ? verdict.findings(ItemNames.of("limit", tenant, parts), change, rule)
                    : verdict
                            .findings(ItemNames.of("plan", plan, parts), "tenant " + tenant + ": " + change, rule)
                            .stream()
                            .map(found -> found.of(tenant))
                            .toList();
        }
    }

    private static HarmVerdict rejecting(Peak peak) {
        if (peak.throttled()) {
            return HarmVerdict.harmful("the tenant's publishes were throttled within the last hour");
        }
        return peak.published() > 0
                ? HarmVerdict.warning("publishes over a rate limit are then rejected")
                : HarmVerdict.HARMLESS;
    }

    private Future<HarmVerdict> judge(TenantRecord tenant, LimitChange change) {
        Peak peak = samples.peak(tenant.name());
        HarmVerdict whole = change.judge(peak, current(tenant, change.limit()))
                .or(change.isOfTenant() && peak.isActive() ? change.judgeUnit() : HarmVerdict.HARMLESS);
        boolean isShort = peak.misses(tenant.createdMs(), QueueLoad.MIN_RECORD_MS);
        if (!change.isOfTenant()) {
            return whole.level() == HarmVerdict.Level.HARMLESS && !isShort && !change.lacksUnit()
                    ? Future.succeededFuture(whole)
                    : ofRule(tenant, change, peak, isShort);
        } else if (whole.level() == HarmVerdict.Level.HARMFUL
                || change.limit() == LimitName.QUEUES
                || change.limit() == LimitName.GROUPS) {
            return Future.succeededFuture(whole);
        } else if (isShort) {
            return afterStart(tenant, change, peak).map(whole::or);
        }
        return Future.succeededFuture(
                peak.isActive() && peak.misses(tenant.createdMs(), UsePage.WINDOW_MS)
                        ? whole.or(HarmVerdict.warning(recorded(peak)))
                        : whole);
    }

    private static String recorded(Peak peak) {
        return "this node has recorded the tenant's use only for " + peak.recordedMs() / 1_000 + " s";
    }

    private long current(TenantRecord tenant, LimitName limit) {
        Usage now = usage.apply(tenant.id());
        return switch (limit) {
            case CONNECTIONS -> now.connections();
            case STORAGE_BYTES -> now.storageBytes();
            case UNACKED_MESSAGES -> now.unackedMessages();
            case GROUPS -> tenant.homeGroups().size();
            case QUEUES ->
                tenant.queueCount()
                        + uses.shards()
                                .census(tenant.id())
                                .map(held -> held.counts().localQueues())
                                .orElse(0);
            default -> 0;
        };
    }

    /**
     * Judges a limit shortly after this node's start, when clients may not have reconnected yet. It uses the stored
     * bytes and the time of the last use, which the shards still have.
     */
    private Future<HarmVerdict> afterStart(TenantRecord tenant, LimitChange change, Peak peak) {
        List<GroupRecord> groups =
                tenant.groups().values().stream().filter(GroupRecord::ready).toList();
        if (change.limit() != LimitName.STORAGE_BYTES) {
            return uses.ofGroups(tenant, groups, "the tenant", "").get().map(found -> unrecorded(found, peak));
        }
        return PartitionCalls.each(groups, group -> group, new Surveys(control.state(), uses.shards())::all)
                .map(all -> all.stream()
                        .flatMap(survey -> survey.queues().stream())
                        .mapToLong(QueueSurvey.Surveyed::bytes)
                        .sum())
                .map(bytes -> change.judge(peak, bytes).or(HarmVerdict.warning(recorded(peak))));
    }

    private static HarmVerdict unrecorded(List<UseFinding> found, Peak peak) {
        return found.isEmpty()
                ? HarmVerdict.HARMLESS
                : HarmVerdict.unknown(found.get(0).what() + ", and " + recorded(peak) + "; repeat the run when it has "
                        + QueueLoad.MIN_RECORD_MS / 1_000 + " s");
    }

    private Future<HarmVerdict> ofRule(TenantRecord tenant, LimitChange change, Peak peak, boolean isShort) {
        String name = LimitScopes.name(change.scope());
        if (change.scope().startsWith(LimitScopes.KEY)) {
            return ofKeyRule(tenant, change, peak, isShort);
        }
        QueueAddress address = change.scope().startsWith(LimitScopes.QUEUE) ? QueueAddress.of(name) : null;
        List<QueuePart> defined = address != null
                ? tenant.parts(address.group(), address.queue())
                : tenant.withSiblings(name).stream()
                        .flatMap(group -> group.queues().values().stream().map(queue -> new QueuePart(group, queue)))
                        .toList();
        List<QueuePart> ready =
                defined.stream().filter(part -> part.queue().ready()).toList();
        if (address != null && ready.isEmpty()) {
            return Future.succeededFuture(HarmVerdict.HARMLESS);
        }
        ShardUseSearch.SearchStep step = address != null
                ? uses.ofQueue(tenant, ready, "")
                : uses.ofGroups(tenant, tenant.withSiblings(name), "group " + name, "");
        GroupRecord home = address != null ? null : tenant.groups().get(name);
        return step.get()
                .compose(found -> found.isEmpty()
                        ? Future.succeededFuture(HarmVerdict.HARMLESS)
                        : temporaryQueues(home)
                                .compose(temporary -> ofParts(change, peak, ready, temporary))
                                .map(rate -> rate.or(change.judgeUnit()))
                                .map(rate -> isShort ? rate.or(unrecorded(found, peak)) : rate));
    }

    private Future<List<QueuePart>> temporaryQueues(@Nullable GroupRecord group) {
        return group == null || !group.ready()
                ? Future.succeededFuture(List.of())
                : new Surveys(control.state(), uses.shards())
                        .all(group)
                        .map(survey -> ShardUseSearch.temporaryQueues(group, survey));
    }

    /**
     * Compares a rule with the rates of these queues. A stream does not count the messages that clients fetch by
     * offset, so its delivery limits are compared with the tenant's peak.
     */
    private Future<HarmVerdict> ofParts(
            LimitChange change, Peak peak, List<QueuePart> defined, List<QueuePart> temporary) {
        List<QueuePart> parts =
                Stream.concat(defined.stream(), temporary.stream()).toList();
        if (parts.size() > MAX_PARTITIONS
                || !control.state().has(FormatFeature.QUEUE_INSIGHTS)
                || !change.countsPublishes()
                        && parts.stream().anyMatch(part -> part.queue().form() == GroupForm.STREAM)) {
            return Future.succeededFuture(change.judge(peak, 0));
        }
        HarmVerdict ended = temporary.isEmpty()
                ? HarmVerdict.HARMLESS
                : HarmVerdict.warning("the rates of temporary queues that have been deleted are not recorded");
        return QueueLoad.read(uses.shards(), parts)
                .map(load -> ofQueues(change, peak, load).or(ended));
    }

    /**
     * Compares a rule with the queues' load. Queues count their messages by the minute, so shorter peaks are estimated
     * from the queues' share of the tenant's traffic.
     */
    private static HarmVerdict ofQueues(LimitChange change, Peak peak, QueueLoad load) {
        ToLongFunction<QueuePast.Point> count = change.countsPublishes() ? QueuePast.Point::in : QueuePast.Point::out;
        long size = change.countsBytes() ? load.averageBytes(peak.averageBytes()) : 1;
        long rate = Math.round(load.peakRate(count) * size);
        double ofTenant = change.countsPublishes() ? peak.published() : peak.delivered();
        ToLongFunction<QueueStats> ever = change.countsPublishes() ? QueueStats::accepted : QueueStats::left;
        // The record of a new or moved queue lacks its first messages.
        long unrecorded = load.sum(each -> each.unrecorded() == 0 ? 0 : ever.applyAsLong(each.stats()));
        double share = Math.min(1, Math.max(load.total(count), unrecorded) / Math.max(1, ofTenant));
        return HarmVerdict.of(change.after().value(), rate, "its rate reached " + rate + "/s within the last hour")
                .or(change.judgeRate(peak, share, "its estimated"));
    }

    /**
     * Judges a rule for an API key. Rates are not recorded by API key, but if no other key that could do such work is
     * in use, this key has the tenant's rate.
     */
    private Future<HarmVerdict> ofKeyRule(TenantRecord tenant, LimitChange change, Peak peak, boolean isShort) {
        String name = LimitScopes.name(change.scope());
        String verb = change.countsPublishes() ? "publish" : "consume";
        List<String> able = tenant.keyTable().withoutDevices().stream()
                .filter(key ->
                        key.name().equals(name) || key.permissions().stream().anyMatch(each -> each.startsWith(verb)))
                .map(Key::name)
                .toList();
        if (!control.state().has(FormatFeature.LAST_USE)) {
            return Future.succeededFuture(HarmVerdict.unknown(ShardUseSearch.NEEDS_FORMAT));
        }
        return keys.find(tenant.id(), able).map(found -> {
            List<String> used = found.byKey().entrySet().stream()
                    .filter(each ->
                            each.getValue().connections() > 0 || each.getValue().idleMs() != UsePage.UNUSED)
                    .map(Map.Entry::getKey)
                    .toList();
            if (!used.contains(name)) {
                return found.silent().isEmpty() ? HarmVerdict.HARMLESS : HarmVerdict.unknown(Searches.NO_RESPONSE);
            }
            HarmVerdict rate = used.size() == 1
                    ? change.judgeRate(peak, 1, "the API key's")
                    : HarmVerdict.warning("rates are not recorded by API key, and the tenant's rate reached "
                            + peak.of(change.limit()) + "/s; try the rule with observe first");
            return (isShort ? rate.or(HarmVerdict.unknown("the API key is in use, and " + recorded(peak))) : rate)
                    .or(change.judgeUnit());
        });
    }
}
