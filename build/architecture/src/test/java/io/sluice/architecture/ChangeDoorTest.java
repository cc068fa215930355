package io.sluice.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import io.sluice.queuegroups.api.ShardQuestion;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.service.ControlService;
import io.sluice.tenantmanager.service.change.ChangeOrder;
import io.sluice.tenantmanager.service.permission.Requester;
import io.sluice.tenantmanager.service.reconcile.PartitionUpkeep;
import io.sluice.tenantmanager.service.reconcile.Reconciler;
import io.sluice.tenantmanager.service.reconcile.SiblingDefinitions;
import io.sluice.tenantmanager.service.upkeep.ItemEraser;
import io.sluice.tenantmanager.spi.DataShards;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No request changes anything without passing {@code ChangeRequests.perform}. */
final class ChangeDoorTest {
    /** Any other method of the shards counts as one that changes them, also a new one. */
    private static final Set<String> READERS = Set.of(
            "ask", "census", "count", "loadZstd", "localize", "policiesOf", "stats", "subscription", "subscriptions");

    /** Any other member of {@link ShardQuestion} counts as a change, also a new constant and the constructor. */
    private static final Set<String> QUESTIONS = Set.of(
            "CONSUMER_GROUPS",
            "DEFERRED",
            "DURABLES",
            "EXCHANGE_RATES",
            "EXPIRY",
            "EXPORT",
            "FAILURES",
            "HOME_POLICIES",
            "IDLE_QUEUES",
            "LINKED_STREAMS",
            "LINK_CURSOR",
            "LOCALS",
            "NEEDED_FLOORS",
            "OUTBOXES",
            "PEEK",
            "PLACED_FLOORS",
            "POLICIES",
            "QUEUE_BINDINGS",
            "QUEUE_PAST",
            "ROUTE",
            "ROUTING",
            "SCHEDULES",
            "STATS",
            "STREAM_PRODUCERS",
            "STREAMS",
            "SUBSCRIPTIONS",
            "SUBSCRIPTION_SURVEY",
            "MATCH_SURVEY",
            "SURVEY",
            "TRANSACTIONS",
            "USAGE",
            "USE");

    /** They put their calls into a {@code ChangeOrder}. */
    private static final Set<String> MAKERS_OF_ORDERS =
            Set.of("ShardChanges", "RoutingChanges", "ExpiryChanges", "Redrives", "DeferredDecisions", "OffsetReset");

    /** They bring to shards what the control log has decided, or forget figures that it has stored. */
    private static final Set<String> FOLLOWERS_OF_THE_LOG =
            Set.of("Reconciler", "SiblingDefinitions", "TopicGrowth", "TenantImport", "ShardCounts");

    /** They log what the nodes decide by themselves. */
    private static final Set<String> UPKEEP =
            Set.of("ControlService", "ReplicaUpkeep", "TenantManager", "TenantTransfers", "UsageArchive");

    /** They change shards as the nodes decide by themselves. */
    private static final Set<String> SHARD_UPKEEP = Set.of("GroupFloors", "RetryTopicExpiry");

    private static final List<ArchRule> RULES = List.of(
            only(
                    Set.of("ChangeRequests", "ControlService"),
                    "log a request",
                    calls(ControlService.class, "propose"::equals)),
            only(UPKEEP, "log without a request", calls(ControlService.class, "proposeOwn"::equals)),
            only(
                    union(union(MAKERS_OF_ORDERS, FOLLOWERS_OF_THE_LOG), SHARD_UPKEEP),
                    "change a shard",
                    calls(DataShards.class, name -> !READERS.contains(name))),
            only(
                    union(MAKERS_OF_ORDERS, FOLLOWERS_OF_THE_LOG),
                    "ask a shard what is not known to change nothing",
                    calls(ShardQuestion.class, name -> !QUESTIONS.contains(name))
                            .and(access -> !Module.QUEUE_GROUPS.owns(access.getOriginOwner()))),
            only(Set.of("ChangeRequests"), "make a direct change", calls(ChangeOrder.Direct.class, "act"::equals)),
            only(
                    Set.of("ChangeRequests"),
                    "follow a logged change",
                    calls(ChangeOrder.Logged.class, "atShards"::equals)),
            only(
                    Set.of("ControlService", "PartitionUpkeep", "Reconciler", "RoutingChanges", "SiblingDefinitions"),
                    "send definitions to shards",
                    calls(SiblingDefinitions.class, any -> true)),
            only(Set.of("ControlService"), "run the reconciler", calls(Reconciler.class, any -> true)),
            only(Set.of("ControlService"), "run the upkeep of partitions", calls(PartitionUpkeep.class, any -> true)),
            only(Set.of("ControlService"), "start the eraser", calls(ItemEraser.class, "lead"::equals)),
            only(Set.of("QueueMerges"), "skip the permission check", calls(Requester.class, "preauthorized"::equals)),
            only(Set.of("ClientQueues"), "force a change", calls(Requester.class, "forcing"::equals)));

    private static Set<String> union(Set<String> some, Set<String> others) {
        return Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet());
    }

    private static Predicate<JavaAccess<?>> calls(Class<?> owner, Predicate<String> method) {
        return access -> access.getTargetOwner().isEquivalentTo(owner)
                && !access.getOriginOwner().isEquivalentTo(owner)
                && method.test(access.getName());
    }

    private static ArchRule only(Set<String> allowed, String deed, Predicate<JavaAccess<?>> access) {
        return noClasses()
                .that(describe("are none of " + new TreeSet<>(allowed), type -> !isAmong(allowed, type)))
                .should()
                .accessTargetWhere(describe("they " + deed, access))
                .because("a change passes ChangeRequests.perform: make a ChangeOrder for it");
    }

    /** The lists name classes of the tenant manager. Another module may have a class of the same name. */
    private static boolean isAmong(Set<String> names, JavaClass type) {
        return Module.TENANT_MANAGER.owns(type) && names.contains(outermost(type));
    }

    private static String outermost(JavaClass type) {
        return type.getEnclosingClass().map(ChangeDoorTest::outermost).orElse(type.getSimpleName());
    }

    @Test
    void nothingGoesAroundTheDoor() {
        RULES.forEach(Ours::obey);
    }

    /** Else a handler could call them in place of the door. */
    @Test
    void theMakersOfOrdersOfferNoChangeOfTheirOwn() {
        List<String> offered = Ours.classes().stream()
                .filter(type -> Module.TENANT_MANAGER.owns(type) && MAKERS_OF_ORDERS.contains(type.getSimpleName()))
                .flatMap(type -> type.getMethods().stream())
                .filter(method -> method.getModifiers().contains(JavaModifier.PUBLIC)
                        && method.getRawReturnType().getSimpleName().equals("Future"))
                .map(method -> method.getOwner().getSimpleName() + "." + method.getName())
                .toList();
        assertThat(offered).containsExactly("Redrives.progress");
    }

    @Test
    void eachRuleFindsACallerThatGoesAround() {
        var planted = new ClassFileImporter().importClasses(Shortcut.class);
        assertThat(RULES)
                .allSatisfy(rule ->
                        assertThat(rule.evaluate(planted).hasViolation()).isTrue());
    }

    /** Calls directly, in a lambda, and by a method reference. */
    record Shortcut(ControlService control, DataShards shards) {
        List<Object> all(ChangeOrder.Direct direct, ChangeOrder.Logged logged) {
            Supplier<Object> tell = () -> shards.tell(0, null);
            Function<ControlCommand, Object> own = control::proposeOwn;
            return List.of(
                    control.propose(null, "", ""),
                    own,
                    tell,
                    shards.ask(0, ShardQuestion.MOVE_STATUS, null),
                    direct.act(),
                    logged.atShards());
        }

        List<Requester> unchecked(Requester requester) {
            return List.of(requester.preauthorized(), requester.forcing());
        }

        void background(Reconciler reconciler, PartitionUpkeep partitions) {
            control.definitions().syncPolicies(0, true);
            reconciler.lead(true);
            partitions.lead(true);
            control.eraser().lead(true);
        }
    }
}
