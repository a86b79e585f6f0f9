<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../../../pom.xml</relativePath>
  </parent>
  <artifactId>sql-flink</artifactId>
  <description>The process that runs queries on Apache Flink</description>

  <dependencyManagement>
    <dependencies>
      <!-- For Connect's data API. With the worker's version, a package has the jar only once. -->
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${connect.version}</version></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sql-core</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>process</artifactId></dependency>
    <!-- The excluded jars are never loaded. The ZooKeeper jar must stay: Flink uses one of its classes when
         parallelism is above 1. -->
    <dependency>
      <groupId>org.apache.flink</groupId><artifactId>flink-clients</artifactId>
      <exclusions>
        <exclusion><groupId>org.apache.flink</groupId><artifactId>flink-hadoop-fs</artifactId></exclusion>
        <exclusion><groupId>tools.profiler</groupId><artifactId>async-profiler</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.flink</groupId><artifactId>flink-statebackend-rocksdb</artifactId>
      <exclusions>
        <exclusion><groupId>org.apache.flink</groupId><artifactId>flink-hadoop-fs</artifactId></exclusion>
        <exclusion><groupId>tools.profiler</groupId><artifactId>async-profiler</artifactId></exclusion>
      </exclusions>
    </dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
  </dependencies>

  <!-- target/dist is the class path of this process. -->
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration><outputDirectory>${project.build.directory}/dist</outputDirectory></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration><prependGroupId>true</prependGroupId></configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>jvm-options</id>
            <phase>package</phase>
            <goals><goal>copy-resources</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/dist</outputDirectory>
              <resources><resource><directory>src/main/dist</directory></resource></resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
