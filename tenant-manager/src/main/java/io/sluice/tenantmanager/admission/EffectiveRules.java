package io.sluice.tenantmanager.admission;

import io.sluice.tenantmanager.api.LimitScopes;
import io.sluice.tenantmanager.api.Limits;
import io.sluice.tenantmanager.api.RuleGate;
import io.sluice.tenantmanager.api.RuleGates;
import io.sluice.tenantmanager.api.ScopedLimit;
import io.sluice.tenantmanager.api.TenantView;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.spi.TokenSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Applies one tenant's limit rules on this node, for its {@link Gate}. A <em>limit rule</em> adds to the tenant's own
 * limits: it limits one queue group, queue or API key, or it is only <em>observed</em>, which means that exceeding it
 * is reported but not prevented.
 *
 * <p>Each rule that is a rate gets a {@link RuleBucket}, which keeps its tokens when the rule's value changes. Each
 * observed quota gets a {@link RuleReport}. Safe for any thread.
 */
final class EffectiveRules {
    private final TokenSource source;
    private final RuleReport.Sink sink;
    private List<ScopedLimit> rules = List.of();
    private Map<String, RuleBucket> buckets = new HashMap<>();
    private long groupCount;
    private long queueCount;
    private volatile RuleGates publish = RuleGates.NONE;
    private volatile RuleGates deliver = RuleGates.NONE;
    private volatile RuleGates operations = RuleGates.NONE;
    private volatile List<RuleReport> quotas = List.of();

    EffectiveRules(TokenSource source, RuleReport.Sink sink) {
        this.source = source;
        this.sink = sink;
    }

    RuleGates publish() {
        return publish;
    }

    RuleGates deliver() {
        return deliver;
    }

    /**
     * Applies the tenant's current rules, and checks the observed quotas of groups and queues if their number has
     * risen.
     */
    synchronized void follow(TenantView tenant) {
        if (!tenant.rules().equals(rules)) {
            rules = tenant.rules();
            replace(tenant.tenantId());
        }
        long groups = tenant.homeGroups().count();
        long queues = tenant.queueCount();
        if (groups > groupCount) {
            observe(LimitName.GROUPS, groups);
        }
        if (queues > queueCount) {
            observe(LimitName.QUEUES, queues);
        }
        groupCount = groups;
        queueCount = queues;
    }

    private void replace(long tenantId) {
        Map<String, RuleBucket> before = buckets;
        buckets = new HashMap<>();
        for (ScopedLimit rule : rules) {
            if (rule.burst() > 0) {
                String name = rule.scope() + "/" + rule.limit() + (rule.observe() ? "/observed" : "");
                buckets.put(name, open(tenantId, name, rule, before.remove(name)));
            }
        }
        publish = gates("publish.");
        deliver = gates("deliver.");
        operations = gates(OperationRate.LIMIT);
        quotas = rules.stream()
                .filter(rule -> rule.burst() == 0)
                .map(rule -> new RuleReport(rule, sink))
                .toList();
        before.values().forEach(gone -> gone.bucket().close());
    }

    private RuleBucket open(long tenantId, String name, ScopedLimit rule, @Nullable RuleBucket before) {
        Limits.Rate rate = new Limits.Rate(rule.value(), rule.burst());
        if (before == null) {
            return new RuleBucket(source.open(tenantId, name, rate), new RuleReport(rule, sink));
        }
        if (before.rule().equals(rule)) {
            return before;
        }
        before.bucket().configure(rate);
        return new RuleBucket(before.bucket(), new RuleReport(rule, sink));
    }

    private RuleGates gates(String limitPrefix) {
        return new RuleGates(buckets.values().stream()
                .map(RuleGate.class::cast)
                .filter(gate -> gate.rule().limit().startsWith(limitPrefix))
                .collect(Collectors.groupingBy(gate -> gate.rule().scope())));
    }

    /**
     * Reports each observed rule for this quota that is exceeded.
     *
     * @param used the usage, including the request that was just admitted
     */
    void observe(LimitName quota, long used) {
        List<RuleReport> observed = quotas;
        for (int i = 0; i < observed.size(); i++) {
            RuleReport report = observed.get(i);
            if (used > report.rule().value() && report.rule().limit().equals(quota.label())) {
                report.exceeded(1);
            }
        }
    }

    void observeOperations(int count) {
        if (!operations.isEmpty()) {
            operations.of(LimitScopes.TENANT).forEach(gate -> gate.take(count));
        }
    }

    synchronized void close() {
        buckets.values().forEach(gate -> gate.bucket().close());
    }
}
