package io.trivet.testing;

import java.nio.file.Path;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Reduces the output of tests when Maven runs them, see {@link TestOutput}. An IDE shows all that they print. */
public final class MavenBuild implements LauncherSessionListener {
    /** The property that Surefire and Failsafe set to the module's directory. */
    private static final String MODULE = "basedir";

    /** The property that names this run of the module's tests, if there are several. Set in pom.xml. */
    private static final String TESTS = "trivet.tests";

    /** The property with the level of Maven's own log. Set in pom.xml. */
    private static final String LOG = "trivet.maven.log";

    /** The property with the file for a {@link TestReport}, if one is wanted. */
    private static final String REPORT = "trivet.report";

    /** Maven's log level under {@code mvn -q}. */
    private static final String ERRORS_ONLY = "level 3";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String module = System.getProperty(MODULE);
        if (module != null) {
            boolean isQuiet = ERRORS_ONLY.equals(System.getProperty(LOG));
            String tests = System.getProperty(TESTS, "");
            session.getLauncher().registerTestExecutionListeners(new TestOutput(Path.of(module), tests, isQuiet));
        }
        String report = System.getProperty(REPORT);
        if (report != null) {
            session.getLauncher().registerTestExecutionListeners(new TestReport(Path.of(report)));
        }
    }
}
