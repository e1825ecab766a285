package io.trivet.testing;

import java.nio.file.Path;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Has tests print little when Maven runs them, see {@link TestOutput}. An editor shows all that they print. */
public final class MavenBuild implements LauncherSessionListener {
    /** Surefire and Failsafe set it to the module's folder. */
    private static final String MODULE = "basedir";

    /** Which tests of the module these are, if there are several runs of them; pom.xml sets this and the next one. */
    private static final String TESTS = "trivet.tests";

    /** The level of Maven's own log. */
    private static final String LOG = "trivet.maven.log";

    /** The file for a {@link TestReport}, if one is wanted. */
    private static final String REPORT = "trivet.report";

    /** With {@code mvn -q}. */
    private static final String ERRORS_ALONE = "level 3";

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        String module = System.getProperty(MODULE);
        if (module != null) {
            boolean isQuiet = ERRORS_ALONE.equals(System.getProperty(LOG));
            String tests = System.getProperty(TESTS, "");
            session.getLauncher().registerTestExecutionListeners(new TestOutput(Path.of(module), tests, isQuiet));
        }
        String report = System.getProperty(REPORT);
        if (report != null) {
            session.getLauncher().registerTestExecutionListeners(new TestReport(Path.of(report)));
        }
    }
}
