<?xml version="1.0" encoding="UTF-8"?>
<!-- Bundles the front end. pom.xml runs it with Ant, after it has copied the jars to ${web.folder}/jars. -->
<project default="bundle">
  <dirname property="main" file="${ant.file}"/>
  <uptodate property="unpacked" srcfile="${main}/../../pom.xml" targetfile="${web.folder}/unpacked"/>
  <condition property="bundled">
    <and>
      <isset property="unpacked"/>
      <uptodate targetfile="${web.bundle}/main.js">
        <srcfiles dir="${main}" includes="web/** bundle.xml"/>
        <!-- A folder's time shows that a file was deleted or renamed. -->
        <srcresources><dirset dir="${main}" includes="web/**"/></srcresources>
      </uptodate>
    </and>
  </condition>

  <target name="unpack" unless="unpacked">
    <delete dir="${web.folder}" excludes="jars/**"/>
    <unzip dest="${web.folder}/node_modules">
      <fileset dir="${web.folder}/jars" includes="*.jar"/>
      <patternset includes="META-INF/resources/webjars/**" excludes="**/*.map **/test/**"/>
      <!-- The WebJar of @scope/name is scope__name. -->
      <firstmatchmapper>
        <regexpmapper from="^META-INF/resources/webjars/([^/]+)__([^/]+)/[^/]+/(.+)$$" to="@\1/\2/\3"/>
        <regexpmapper from="^META-INF/resources/webjars/([^/]+)/[^/]+/(.+)$$" to="\1/\2"/>
      </firstmatchmapper>
    </unzip>
    <!-- The binary is in the jar itself, or in an archive in it. -->
    <unzip src="${web.folder}/jars/esbuild.zip" dest="${web.folder}">
      <patternset includes="**/bin/esbuild esbuild-linux-arm64-*.tgz"/>
      <flattenmapper/>
    </unzip>
    <untar dest="${web.folder}" compression="gzip">
      <fileset dir="${web.folder}" includes="*.tgz"/>
      <patternset includes="**/bin/esbuild"/>
      <flattenmapper/>
    </untar>
    <chmod file="${web.folder}/esbuild" perm="+x"/>
    <touch file="${web.folder}/unpacked"/>
  </target>

  <target name="bundle" depends="unpack" unless="bundled">
    <!-- Beside these libraries, the sources can't find those that npm has installed for the checks. -->
    <sync todir="${web.folder}/src" overwrite="true"><fileset dir="${main}/web"/></sync>
    <delete dir="${web.bundle}"/>
    <copy todir="${web.bundle}"><fileset dir="${main}/web" includes="*.html *.svg"/></copy>
    <exec executable="${web.folder}/esbuild" dir="${web.folder}" failonerror="true">
      <arg line="src/main.tsx --bundle --splitting --minify --format=esm --target=es2022 --log-level=warning"/>
      <arg line="--jsx=automatic --jsx-import-source=preact --tsconfig-raw={}"/>
      <arg value="--outdir=${web.bundle}"/>
    </exec>
  </target>
</project>
