package io.sluice.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.assignableTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleName;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.simpleNameStartingWith;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class LayeringTest {
    @Test
    void everyClassBelongsToAModule() {
        Ours.obey(classes().should(new ArchCondition<>("belong to a module") {
            @Override
            public void check(JavaClass type, ConditionEvents events) {
                boolean known = Module.of(type).isPresent();
                events.add(new SimpleConditionEvent(type, known, type.getName() + " is in no module's package"));
            }
        }));
    }

    @Test
    void modulesImportOnlyTheModulesBelowThem() {
        Ours.obey(classes().should(new OnOtherModules("import only the modules that its own may import") {
            @Override
            boolean isAllowed(Module from, Module to, JavaClass target) {
                return from.mayImport(to);
            }
        }));
    }

    @Test
    void modulesSeeOnlyWhatOthersShow() {
        Ours.obey(classes()
                .should(new OnOtherModules("see only root packages of values, .api and .spi of other modules") {
                    @Override
                    boolean isAllowed(Module from, Module to, JavaClass target) {
                        return from.maySee(to, target);
                    }
                }));
    }

    @Test
    void tenantManagerSeesOnlyValuesOfQueueGroups() {
        Ours.obey(classes().should(new OnOtherModules("reach the data shards only through DataShards") {
            @Override
            boolean isAllowed(Module from, Module to, JavaClass target) {
                return from != Module.TENANT_MANAGER
                        || to != Module.QUEUE_GROUPS
                        || target.isRecord()
                        || target.isEnum();
            }
        }));
    }

    @Test
    void adaptersSeeOnlyStoredEntriesOfQueueGroups() {
        Ours.obey(noClasses()
                .that(areInAnAdapter())
                .should()
                .dependOnClassesThat(resideInAPackage("io.sluice.queuegroups..")
                        .and(resideOutsideOfPackage("io.sluice.queuegroups.api.sessionstate"))
                        .and(resideOutsideOfPackage("io.sluice.queuegroups.api.transaction"))
                        .and(not(belongTo(simpleName("DeferredPage"))))));
    }

    @Test
    void gatewaySpiHoldsNoImplementation() {
        Ours.obey(classes()
                .that()
                .resideInAPackage("io.sluice.gateway.spi")
                .and()
                .areTopLevelClasses()
                .should()
                .beInterfaces()
                .orShould()
                .beRecords()
                .orShould()
                .beEnums()
                .orShould()
                .beAssignableTo(Throwable.class));
    }

    @Test
    void inANodeOnlyTheBinaryProtocolAndItsDialectsKnowFrames() {
        Ours.obey(noClasses()
                .that()
                .resideOutsideOfPackages(
                        "io.sluice.protocol..",
                        "io.sluice.client..",
                        "io.sluice.benchmark..",
                        "io.sluice.gateway.binary",
                        "io.sluice.gateway.api.dialect",
                        "io.sluice.format0.wire")
                .should()
                .dependOnClassesThat(assignableTo("io.sluice.protocol.frame.Frame")
                        .or(resideInAPackage("io.sluice.protocol.frame").and(simpleNameStartingWith("Frame")))));
    }

    @Test
    void adaptersAndTheirSessionUseOnlyTheSpiOfTheGateway() {
        Ours.obey(noClasses()
                .that(areInAnAdapter()
                        // Format 0 is a dialect of the binary protocol, so it uses gateway.api.
                        .and(resideOutsideOfPackage("io.sluice.format0.."))
                        .or(resideInAPackage("io.sluice.gateway.spi.session")))
                .should()
                .dependOnClassesThat(resideInAPackage("io.sluice.gateway..")
                        .and(resideOutsideOfPackage("io.sluice.gateway.spi.."))));
    }

    @Test
    void onlyOnePackageNamesPrivateInterfacesOfVertx() {
        Ours.obey(noClasses()
                .that()
                .resideOutsideOfPackage("io.sluice.vertxaccess")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.vertx..internal..", "io.vertx..impl..")));
    }

    @Test
    void theTestKitAndTheStarterAlsoRunOnTheShadedClient() {
        Ours.obey(noClasses()
                .that()
                .resideInAnyPackage("io.sluice.testkit", "io.sluice.spring")
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.vertx..", "io.netty..", "net.jpountz..")));
    }

    @Test
    void onlyAppAndJetNameHazelcast() {
        Ours.obey(noClasses()
                .that()
                .resideOutsideOfPackages("io.sluice.app..", "io.sluice.jet")
                .should()
                .dependOnClassesThat(resideInAnyPackage(
                        "com.hazelcast..", "io.vertx.spi.cluster.hazelcast..", "io.github.bucket4j.grid.hazelcast..")));
    }

    @Test
    void onlyLogNamesTheConsensusLibrary() {
        Ours.obey(noClasses()
                .that()
                .resideOutsideOfPackage("io.sluice.log..")
                .should()
                .dependOnClassesThat(resideInAPackage("com.alipay.sofa.jraft..")));
    }

    @Test
    void nobodyBridgesTheEventBusToClients() {
        Ours.obey(noClasses()
                .should()
                .dependOnClassesThat(resideInAnyPackage("io.vertx.ext.web.handler.sockjs..", "io.vertx.ext.bridge..")));
    }

    @Test
    void protocolKnowsBuffersAndNothingElse() {
        Ours.obey(classes()
                .that()
                .resideInAPackage("io.sluice.protocol..")
                .should()
                .onlyDependOnClassesThat(resideInAnyPackage(
                        "io.sluice.protocol..", "java..", "io.netty.buffer..", "io.netty.util..", "org.jspecify..")));
    }

    private static DescribedPredicate<JavaClass> areInAnAdapter() {
        return DescribedPredicate.describe(
                "are in an adapter",
                type -> Module.of(type).filter(Module::isAdapter).isPresent());
    }

    /** Looks at every dependency that crosses from one of our modules to another. */
    private abstract static class OnOtherModules extends ArchCondition<JavaClass> {
        OnOtherModules(String description) {
            super(description);
        }

        abstract boolean isAllowed(Module from, Module to, JavaClass target);

        @Override
        public void check(JavaClass type, ConditionEvents events) {
            Optional<Module> from = Module.of(type);
            for (Dependency dependency : type.getDirectDependenciesFromSelf()) {
                JavaClass target = dependency.getTargetClass().getBaseComponentType();
                Optional<Module> to = Module.of(target);
                if (from.isPresent() && to.isPresent() && !from.equals(to)) {
                    boolean allowed = isAllowed(from.get(), to.get(), target);
                    events.add(new SimpleConditionEvent(dependency, allowed, dependency.getDescription()));
                }
            }
        }
    }
}
