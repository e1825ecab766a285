package io.trivet.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.trivet.server.auth.Passwords;
import io.trivet.server.concurrent.Threads;
import io.trivet.server.concurrent.TimerThread;
import io.trivet.server.config.MemoryBudget;
import io.trivet.server.raft.jraft.JRaftGlobals;
import io.trivet.server.raft.storage.RaftMeta;
import io.trivet.statemachine.command.KeyBytes;
import io.trivet.statemachine.storage.RecordCodec;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The direction of the arrows in docs/architecture.md. */
class ArchitectureTest {
    /** With {@code Internals}, which is not among these classes, that makes 45. */
    private static final int MAX_USERS_OF_JRAFT = 44;

    /** How the names of methods begin that take their time or their threads from the machine. */
    private static final List<String> OF_THE_MACHINE = List.of(
            "java.lang.System.nanoTime(",
            "java.util.concurrent.CompletableFuture.delayedExecutor(",
            "java.util.concurrent.CompletableFuture.runAsync(java.lang.Runnable)",
            "java.util.concurrent.CompletableFuture.supplyAsync(java.util.function.Supplier)",
            Threads.class.getName() + ".pool(",
            TimerThread.class.getName() + ".<init>(java.lang.String)");

    private static final JavaClasses CLASSES = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .withImportOption(location -> !location.contains("-tests.jar"))
            .importPackages("io.trivet");

    @Test
    void when_packagesDependOnEachOther_then_arrowsRunOneWay() {
        SlicesRuleDefinition.slices()
                .matching("io.trivet.(**)")
                .should()
                .beFreeOfCycles()
                .check(CLASSES);
    }

    /** So its rules hold for every API, and can be tested without one. */
    @Test
    void when_flowControlDecides_then_itKnowsNoServiceAndNoProtocol() {
        noClasses()
                .that()
                .resideInAPackage("io.trivet.server.flow")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("io.trivet.server.http..", "io.trivet.server.service..", "io.trivet.server.raft..")
                .check(CLASSES);
    }

    /** A client can choose keys with equal hashes: see {@link KeyBytes}. It cannot choose the digest of a password. */
    @Test
    void when_aMapOrSetHoldsKeys_then_theyAreNoByteBuffers() {
        assertEquals(
                List.of(Passwords.class.getName() + ".remembered"),
                CLASSES.stream()
                        .flatMap(type -> type.getFields().stream())
                        .filter(field -> field.getType().getName().matches(".*(Map|Set)<java\\.nio\\.ByteBuffer.*"))
                        .map(JavaField::getFullName)
                        .sorted()
                        .toList());
    }

    /** The adapter, and the three packages with the parts that it gives JRaft. */
    @Test
    void when_jraftIsUsed_then_itIsInFourPackages_andByFewClasses() {
        Set<String> users = CLASSES.stream()
                .filter(type -> type.getDirectDependenciesFromSelf().stream()
                        .anyMatch(used -> used.getTargetClass().getName().startsWith("com.alipay.")))
                .map(type -> type.getName().replaceAll("\\$.*", ""))
                .collect(Collectors.toSet());
        assertEquals(
                List.of(),
                users.stream()
                        .filter(name ->
                                !name.matches("io\\.trivet\\.server\\.raft\\.(jraft|peer|storage|snapshot)\\.\\w+"))
                        .toList());
        assertTrue(users.size() <= MAX_USERS_OF_JRAFT, users::toString);
    }

    /** JRaft hands its node to the vote's file, for errors. */
    @Test
    void when_jraftsNodeIsUsed_then_itIsByTheAdapter() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.trivet.server.raft.jraft")
                .and()
                .doNotBelongToAnyOf(RaftMeta.class)
                .should()
                .dependOnClassesThat()
                .haveNameMatching("com\\.alipay\\.sofa\\.jraft\\.(Node|core\\.NodeImpl|core\\.Internals)")
                .check(CLASSES);
    }

    /** {@code Internals} has it all, in JRaft's package. */
    @Test
    void when_raftNeedsReflection_then_itIsInOnePlace() {
        noClasses()
                .that()
                .resideInAPackage("io.trivet.server.raft..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.lang.reflect")
                .check(CLASSES);
    }

    /**
     * Otherwise tests and the simulation would depend on the machine, and could not be repeated. JRaft keeps its pool longer than a node
     * runs.
     */
    @Test
    void when_aNodeNeedsTimeOrThreads_then_itsSchedulerHasThem() {
        noClasses()
                .that()
                .resideInAPackage("io.trivet.server..")
                .and()
                .resideOutsideOfPackages(
                        "io.trivet.server.concurrent",
                        "io.trivet.server.cli..",
                        "io.trivet.server.backup",
                        "io.trivet.server.migrate",
                        "io.trivet.server.archive..")
                .and()
                .doNotBelongToAnyOf(JRaftGlobals.class)
                .should()
                .accessTargetWhere(DescribedPredicate.describe( // a reference such as System::nanoTime is no call
                        "the machine decides",
                        access -> OF_THE_MACHINE.stream()
                                .anyMatch(access.getTarget().getFullName()::startsWith)))
                .check(CLASSES);
    }

    /** A node may run in another program's JVM. {@link JRaftGlobals} and {@code UndertowGlobals} restore the properties that they set. */
    @Test
    void when_theProcessIsChanged_then_itIsByTheCommandLine() {
        String changes = "java\\.lang\\.System\\.(exit|set\\w+|clearProperty|getProperties|in|out|err)\\b.*"
                + "|java\\.lang\\.Runtime\\.(exit|halt|addShutdownHook)\\(.*"
                + "|java\\.security\\.Security\\.setProperty\\(.*";
        noClasses()
                .that()
                .resideOutsideOfPackages("io.trivet.server.cli..", "io.trivet.testing")
                .should()
                .accessTargetWhere(DescribedPredicate.describe(
                        "it belongs to the process",
                        access -> access.getTarget().getFullName().matches(changes)
                                && !(access.getOriginOwner().getSimpleName().matches("(JRaft|Undertow)Globals")
                                        && access.getName().equals("getProperties"))))
                .orShould()
                .dependOnClassesThat()
                .resideInAnyPackage("ch.qos.logback..", "picocli..")
                .check(CLASSES);
    }

    /** Otherwise nothing would add the shares up. */
    @Test
    void when_aPartOfANodeNeedsMemory_then_itAsksTheBudget() {
        noClasses()
                .that()
                .resideOutsideOfPackage("io.trivet.server.cli..")
                .and()
                .doNotBelongToAnyOf(MemoryBudget.class)
                .should()
                .callMethod(Runtime.class, "maxMemory")
                .check(CLASSES);
    }

    @Test
    void when_undertowIsUsed_then_itIsInTheHttpPackagesOrForItsConnections() {
        noClasses()
                .that()
                .resideOutsideOfPackages("io.trivet.server.http..", "io.trivet.server.cli.training") // for HPACK
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.undertow..")
                .check(CLASSES);
        noClasses()
                .that()
                .resideOutsideOfPackages("io.trivet.server.http..", "io.trivet.server.transport")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.xnio..")
                .check(CLASSES);
    }

    @Test
    void when_rocksdbIsUsed_then_itIsByTheStateMachine() {
        noClasses()
                .that()
                .resideInAPackage("io.trivet.server..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(CLASSES);
    }

    @Test
    void when_recordsLeaveTheStateMachine_then_theyAreDecoded() {
        noClasses()
                .that()
                .resideInAPackage("io.trivet.server..")
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(RecordCodec.class)
                .check(CLASSES);
    }

    /** Text for machines is the same on all of them; where digits are not 0 to 9, files were not found again. */
    @Test
    void when_textIsMade_then_itDoesNotDependOnTheDefaultLocale() {
        noClasses()
                .should()
                .callCodeUnitWhere(DescribedPredicate.describe(
                        "the default locale decides", call -> usesDefaultLocale(call.getTarget())))
                .check(CLASSES);
    }

    /** Whether the JDK has the same method, or constructor, with a locale. {@code formatted} has none: use {@code format}. */
    private static boolean usesDefaultLocale(AccessTarget.CodeUnitCallTarget called) {
        if (!called.getOwner().getPackageName().startsWith("java.")) {
            return false;
        }
        Class<?> owner = called.getOwner().reflect();
        Stream<? extends Executable> others = called instanceof AccessTarget.ConstructorCallTarget
                ? Stream.of(owner.getConstructors())
                : Stream.of(owner.getMethods())
                        .filter(method -> method.getName().equals(called.getName()));
        List<String> given =
                called.getRawParameterTypes().stream().map(JavaClass::getName).toList();
        return called.getName().equals("formatted") || others.anyMatch(other -> hasLocaleBeside(given, other));
    }

    private static boolean hasLocaleBeside(List<String> given, Executable other) {
        List<String> types = new ArrayList<>(
                Stream.of(other.getParameterTypes()).map(Class::getName).toList());
        return types.remove(Locale.class.getName()) && types.equals(given);
    }
}
