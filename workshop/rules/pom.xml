<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>rules</artifactId>
  <description>The tests that keep the house: directions, purity, sizes</description>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>record</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>world</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sim-ports</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>log</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>link</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>quorum</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>metadata</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>replica</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>coordinator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>broker</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sim</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sockets</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>dev.barnabas</groupId><artifactId>connect-installer</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency>
      <groupId>dev.barnabas</groupId><artifactId>connect-worker</artifactId><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>host</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>application</artifactId><scope>test</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>tools</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
