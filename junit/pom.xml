<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.trivet</groupId>
    <artifactId>trivet</artifactId>
    <version>0.11.0</version>
  </parent>
  <artifactId>trivet-junit</artifactId>
  <name>Trivet for JUnit</name>
  <description>A cluster inside the JVM of a test.</description>

  <properties>
    <flatten.dependency.mode>inherited</flatten.dependency.mode>
    <doclint>all,-missing</doclint>
  </properties>

  <!-- Users get none of these. The server's JARs are inside this one, for ServerLoader. -->
  <dependencies>
    <dependency>
      <groupId>io.trivet</groupId>
      <artifactId>trivet-server</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.trivet</groupId>
      <artifactId>trivet-client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.trivet</groupId>
      <artifactId>trivet-test-support</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>copy-dependencies</goal>
              <goal>build-classpath</goal>
            </goals>
            <phase>prepare-package</phase>
            <configuration>
              <includeScope>compile</includeScope>
              <excludeGroupIds>org.junit,org.opentest4j,org.apiguardian</excludeGroupIds>
              <outputDirectory>${project.build.outputDirectory}/io/trivet/junit/server</outputDirectory>
              <outputFile>${project.build.outputDirectory}/io/trivet/junit/server/classpath</outputFile>
              <prefix>server</prefix>
              <fileSeparator>/</fileSeparator>
              <pathSeparator>:</pathSeparator>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <compress>false</compress>
            <manifestEntries>
              <Automatic-Module-Name>io.trivet.junit</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <!-- The tests need the JAR, and no JVM options. -->
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <argLine>${test.compiler} ${test.options}</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
