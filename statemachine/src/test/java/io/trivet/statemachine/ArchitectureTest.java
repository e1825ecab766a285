package io.trivet.statemachine;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.dependencies.SlicesRuleDefinition;
import io.trivet.statemachine.storage.Database;
import io.trivet.statemachine.storage.DatabaseFiles;
import io.trivet.statemachine.storage.ImmutableFiles;
import org.junit.jupiter.api.Test;

/** The module's walls. */
class ArchitectureTest {
    private static final JavaClasses MODULE = new ClassFileImporter()
            .withImportOption(new ImportOption.DoNotIncludeTests())
            .importPackages("io.trivet.statemachine");

    @Test
    void when_packagesDependOnEachOther_then_arrowsRunOneWay() {
        SlicesRuleDefinition.slices()
                .matching("io.trivet.(**)")
                .should()
                .beFreeOfCycles()
                .check(MODULE);
    }

    @Test
    void when_classIsNotOneOfFew_then_itDoesNotKnowRocksDb() {
        noClasses()
                .that(
                        DescribedPredicate.not(
                                JavaClass.Predicates.belongToAnyOf(
                                                Database.class, DatabaseFiles.class, ImmutableFiles.class)
                                        .or(
                                                HasName.Predicates.nameMatching(
                                                        ".*\\.(Scan|Snapshots|TableMerger|RocksOptions|NativeObjects|CompactionLimit|WriteThrottle)(\\$.*)?"))))
                .should()
                .dependOnClassesThat()
                .resideInAPackage("org.rocksdb..")
                .check(MODULE);
    }

    @Test
    void when_moduleIsBuilt_then_itKnowsNothingButRocksDbAndTheJdk() {
        noClasses()
                .should()
                .dependOnClassesThat()
                .resideOutsideOfPackages("io.trivet.statemachine..", "org.rocksdb..", "org.jspecify..", "java..")
                .check(MODULE);
    }
}
