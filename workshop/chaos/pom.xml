<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>ruin</artifactId>
  <description>Chaos tests: real brokers under faults, with standard clients and the simulator's checkers</description>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>harness</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sim</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>security</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>objects</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency>
      <groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <!-- The plugin of the soak run's connector. -->
      <groupId>org.apache.kafka</groupId><artifactId>connect-file</artifactId><version>4.3.1</version><scope>runtime</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>runtime</scope></dependency>
    <dependency>
      <!-- Only for the build order: the tests start the packaged broker. -->
      <groupId>dev.barnabas</groupId><artifactId>tools</artifactId><version>${project.version}</version>
      <type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <jvm>${project.basedir}/bin/java</jvm>
          <systemPropertyVariables>
            <barnabas.home>${maven.multiModuleProjectDirectory}</barnabas.home>
            <chaos.target>${project.build.directory}</chaos.target>
          </systemPropertyVariables>
          <environmentVariables>
            <JAVA_HOME>${java.home}</JAVA_HOME>
            <!-- These brokers are killed before the optimizing compiler pays off. ./check chaos uses it. -->
            <BARNABAS_OPTS>-XX:TieredStopAtLevel=1</BARNABAS_OPTS>
          </environmentVariables>
        </configuration>
        <!-- The test runs against the packaged broker. -->
        <executions>
          <execution><id>default-test</id><phase>integration-test</phase></execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
