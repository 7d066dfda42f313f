package io.concordat.cli.gates;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaAccess.Predicates.target;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackages;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.EvaluationResult;
import io.concordat.bytes.internal.Protobuf;
import io.concordat.cli.gates.fixture.raft.CleanProtocol;
import io.concordat.cli.gates.fixture.raft.ImpureProtocol;
import io.concordat.cli.gates.fixture.storage.Wall;
import io.concordat.engine.internal.group.GroupHost;
import io.concordat.engine.internal.host.HostedGroups;
import io.concordat.engine.internal.host.ReplicaHost;
import io.concordat.engine.internal.replica.Replica;
import io.concordat.net.internal.text.SavedText;
import io.concordat.platform.internal.LibraryJar;
import io.concordat.text.internal.ControlCharacters;
import io.concordat.text.internal.Logs;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Direction and purity. Each rule is shown to be able to fail, on fixture classes that break it. */
class ArchitectureTest {
    private static final Pattern OUR_CLASSES = Pattern.compile("/target/(classes|concordat-[a-z]+-[^/]*\\.jar)/?$");
    private static final int FILES_OF_A_CIRCLE = 3;
    private static JavaClasses ours;

    @BeforeAll
    static void readBytecode() {
        // By location: looking for packages opens every library on the class path, and most of them are not ours.
        List<Location> locations = Arrays.stream(
                        System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> OUR_CLASSES.matcher(entry).find())
                .map(ArchitectureTest::location)
                .toList();
        assertThat(locations).hasSizeGreaterThan(5);
        ours = new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importLocations(locations);
    }

    /** A build that packages first puts jars on the class path, not directories of classes. */
    private static Location location(String entry) {
        try {
            return entry.endsWith(".jar") ? Location.of(new JarFile(entry)) : Location.of(Path.of(entry));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void everyClassBelongsToAKnownModule() {
        Set<String> found = ours.stream().map(Modules::of).collect(Collectors.toCollection(TreeSet::new));
        assertThat(found).contains("consensus-core").isSubsetOf(Modules.MAY_USE.keySet());
    }

    @Test
    void modulesUseOnlyWhatIsBelowThem() {
        classes().should(Modules.onlyUseModulesBelow(Modules::of)).check(ours);
    }

    /** The internals of the engine and the simulator are large, so few modules may depend on them. */
    @Test
    void internalPackagesAreUsedByFewModules() {
        Map<String, Set<String>> friends = Map.of(
                "engine", Set.of("engine", "storage", "node", "simulation", "cli"),
                "simulation", Set.of("simulation", "jepsen", "cli"));
        List<String> violations = new ArrayList<>();
        for (JavaClass user : ours) {
            for (Dependency dependency : user.getDirectDependenciesFromSelf()) {
                JavaClass used = dependency.getTargetClass().getBaseComponentType();
                if (used.getPackageName().matches("io\\.concordat\\..*\\.internal(\\..*)?")
                        && friends.containsKey(Modules.of(used))
                        && !friends.get(Modules.of(used)).contains(Modules.of(user))) {
                    violations.add(user.getName() + " uses " + used.getName());
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    /** Any other class of the engine names the parts that it needs. */
    @Test
    void onlyTheClassesThatWireANodeAGroupOrAReplicaSeeAllParts() {
        noClasses()
                .that()
                .resideOutsideOfPackage("..replica.wiring")
                .and()
                .doNotBelongToAnyOf(ReplicaHost.class, HostedGroups.class, GroupHost.class, Replica.class)
                .should()
                .dependOnClassesThat()
                .resideInAPackage("..replica.wiring")
                .check(ours);
    }

    /** {@link LibraryJar} prints only the names of jars, on several lines. */
    @Test
    void loggersComeFromLogsWhichEscapesTheTextOfUsers() {
        noClasses()
                .that()
                .doNotBelongToAnyOf(Logs.class, LibraryJar.class)
                .should()
                .dependOnClassesThat()
                .belongToAnyOf(LoggerFactory.class)
                .check(ours);
    }

    @Test
    void fewFilesDependOnEachOtherInACircle() {
        List<String> circles = Circles.of(ours).stream()
                .filter(circle -> circle.size() > FILES_OF_A_CIRCLE)
                .map(circle -> circle.size() + " files: " + String.join(" ", circle))
                .toList();
        assertThat(circles).isEmpty();
    }

    /** A name should lead to one file. Exported names must stay, and generated ones are not ours to choose. */
    @Test
    void noTwoInternalClassesShareAName() throws IOException {
        Set<String> exported = Exports.types();
        assertThat(exported).contains("io.concordat.Concordat");
        Map<String, List<String>> byName = ours.stream()
                .filter(type -> type.isTopLevelClass() && !type.getSimpleName().endsWith("-info"))
                .filter(type -> !exported.contains(type.getName())
                        && !type.getPackageName().endsWith(".wire"))
                .collect(Collectors.groupingBy(
                        JavaClass::getSimpleName, Collectors.mapping(JavaClass::getName, Collectors.toList())));
        assertThat(byName.values()).filteredOn(names -> names.size() > 1).isEmpty();
    }

    /** The generated parsers keep unknown fields, which can take 85 times their size in memory. */
    @Test
    void protobufIsParsedInOnePlace() {
        noClasses()
                .that()
                .resideOutsideOfPackages("..wire..", "io.concordat.simulation..")
                .and()
                .doNotBelongToAnyOf(Protobuf.class)
                .should()
                .accessTargetWhere(target(nameMatching("(parse|merge)(Partial)?(Delimited)?From")))
                .check(ours);
    }

    @Test
    void protocolsAndServiceStatesArePure() {
        purity().check(ours);
    }

    @Test
    void theCheckerNeedsOnlyTheTextRulesOfConcordat() {
        String[] checker = Stream.of("history", "model", "check")
                .map(name -> "io.concordat.jepsen." + name + "..")
                .toArray(String[]::new);
        noClasses()
                .that()
                .resideInAnyPackage(checker)
                .should()
                .dependOnClassesThat(resideInAPackage("io.concordat..")
                        .and(resideOutsideOfPackages(checker))
                        .and(not(belongToAnyOf(SavedText.class, ControlCharacters.class))))
                .check(ours);
    }

    @Test
    void aSidewaysDependencyIsCaught() {
        JavaClasses fixtures = new ClassFileImporter().importClasses(ImpureProtocol.class, Wall.class);
        EvaluationResult result = classes()
                .should(Modules.onlyUseModulesBelow(ArchitectureTest::fixtureModule))
                .evaluate(fixtures);
        assertThat(result.getFailureReport().getDetails()).anyMatch(d -> d.startsWith("raft uses storage"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "java.lang.System.nanoTime",
                "java.lang.Thread",
                "java.util.concurrent",
                "java.io.File",
                "java.util.Random",
                "java.util.UUID",
                "java.util.HashMap",
                "java.util.HashSet",
                "java.util.IdentityHashMap",
                "java.util.Map.of",
                "java.util.Set.of",
                "toMap",
                "toSet",
                "groupingBy",
                "parallelStream",
                "java.lang.Object.hashCode"
            })
    void anImpurityIsCaught(String what) {
        JavaClasses fixture = new ClassFileImporter().importClasses(ImpureProtocol.class);
        EvaluationResult result = classes().should(Purity.bePure()).evaluate(fixture);
        assertThat(result.getFailureReport().getDetails()).anyMatch(d -> d.contains(what));
    }

    @Test
    void pureCodePasses() {
        JavaClasses fixture = new ClassFileImporter().importClasses(CleanProtocol.class);
        assertThat(classes().should(Purity.bePure()).evaluate(fixture).hasViolation())
                .isFalse();
    }

    private static ArchRule purity() {
        return classes()
                .that()
                .resideInAnyPackage(
                        "io.concordat.raft..",
                        "io.concordat.pbft..",
                        "io.concordat.services..state..",
                        "io.concordat.services.internal.legacy..",
                        "io.concordat.etcd..state..")
                .and()
                .resideOutsideOfPackage("..wire..")
                .should(Purity.bePure())
                .allowEmptyShould(true);
    }

    private static String fixtureModule(JavaClass type) {
        String inPackage = type.getPackageName();
        return inPackage.contains("gates.fixture.") ? inPackage.substring(inPackage.lastIndexOf('.') + 1) : "";
    }
}
