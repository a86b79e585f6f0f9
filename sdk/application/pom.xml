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
  <artifactId>application</artifactId>
  <description>Producer, consumer and admin for applications</description>
  <properties>
    <artifact.sourcepath>sdk/application/src/main/java${path.separator}core/client/src/main/java</artifact.sourcepath>
    <forkCount>2</forkCount>
    <artifact.jar>${artifact.folder}/application.jar</artifact.jar>
    <prelink.phase>pre-integration-test</prelink.phase>
    <artifact.phase>verify</artifact.phase>
    <artifact.install.phase>install</artifact.install.phase>
  </properties>
  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>prelink</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>wire</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>record</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>world</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>auth</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>client</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>sockets</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>security</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-simple</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- One jar with the modules that a client needs. `tools` uses this module's plain jar. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <phase>pre-integration-test</phase>
            <goals><goal>shade</goal></goals>
            <configuration>
              <outputFile>${artifact.jar}</outputFile>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet><includes><include>dev.barnabas:*</include></includes></artifactSet>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
                  <manifestEntries><Automatic-Module-Name>barnabas.application</Automatic-Module-Name></manifestEntries>
                </transformer>
              </transformers>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <exclude>META-INF/maven/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- After the shade plugin, whose jar it links. -->
      <plugin><groupId>org.codehaus.mojo</groupId><artifactId>exec-maven-plugin</artifactId></plugin>
    </plugins>
  </build>
</project>
