<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.trivet</groupId>
    <artifactId>trivet</artifactId>
    <version>0.11.0</version>
  </parent>
  <artifactId>trivet-client</artifactId>
  <name>Trivet client</name>
  <description>The HTTP API for Java programs. Knows the JDK and Jackson.</description>

  <dependencies>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.trivet</groupId>
      <artifactId>trivet-test-support</artifactId>
    </dependency>
  </dependencies>

  <properties>
    <!-- The client runs inside other programs, which choose their Java and their Jackson. -->
    <maven.compiler.release>17</maven.compiler.release>
    <!-- The oldest that works: Spring Boot 2.7 has it. -->
    <jackson.oldest.version>2.13.5</jackson.oldest.version>
    <!-- A program that chooses another jackson-databind must get the jackson-core that fits it. -->
    <flatten.dependency.mode>inherited</flatten.dependency.mode>
    <doclint>all,-missing</doclint>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <!-- The API has JSpecify's annotations, but a program need not have that module. -->
          <compilerArgs combine.children="append">
            <arg>-Xlint:-exports</arg>
          </compilerArgs>
          <!-- This is for the tests. ModulePathTest runs the client as a module. -->
          <useModulePath>false</useModulePath>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <useModulePath>false</useModulePath>
          <argLine>${argLine} "-Djdk.net.hosts.file=${project.basedir}/src/test/resources/hosts"</argLine>
        </configuration>
        <executions>
          <execution>
            <id>oldest-jackson</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <includes>
                <include>ArgumentsTest</include>
                <include>JsonTest</include>
                <include>LockTest</include>
                <include>WatchTest</include>
              </includes>
              <systemPropertyVariables>
                <trivet.tests>oldest-jackson</trivet.tests>
              </systemPropertyVariables>
              <classpathDependencyExcludes>
                <classpathDependencyExclude>com.fasterxml.jackson.core:*</classpathDependencyExclude>
              </classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <additionalClasspathDependency>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-databind</artifactId>
                  <version>${jackson.oldest.version}</version>
                </additionalClasspathDependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
