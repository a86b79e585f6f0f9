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
  <artifactId>broker</artifactId>
  <description>The broker: client connections, API handlers, start-up and shutdown</description>
  <properties>
    <forkCount>2</forkCount>
    <schema.phase>generate-sources</schema.phase>
    <schema.package>barnabas.broker.peer</schema.package>
    <test.computesOnly>true</test.computesOnly>
  </properties>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>auth</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>generator</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>record</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>world</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>log</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>link</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>quorum</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>replica</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>coordinator</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sim-ports</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
