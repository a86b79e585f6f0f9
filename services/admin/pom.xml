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
  <artifactId>admin</artifactId>
  <description>The administration of a cluster, for the command line and the console</description>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>record</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>world</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>auth</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>metadata</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sockets</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>process</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>application</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
  </dependencies>
</project>
