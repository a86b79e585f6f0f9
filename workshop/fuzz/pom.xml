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
  <artifactId>fuzz</artifactId>
  <description>Coverage-guided fuzzing of what Barnabas parses</description>
  <properties>
    <test.computesOnly>true</test.computesOnly>
  </properties>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>record</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>world</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sim-ports</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>auth</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>link</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>security</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>host</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>console</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>tables-writer</artifactId><version>${project.version}</version></dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- For ./check fuzz. The tests replay inputs without the fuzzer. -->
      <id>fuzz</id>
      <dependencies>
        <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>0.30.0</version><scope>runtime</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
