# shellcheck shell=bash
# How ./dev builds programs and starts them.

oldest_upgradable=fe19441a # the oldest commit for rolling upgrades and rollbacks, and the baseline of benchmarks

say() { printf '\n== %s\n' "$*"; }

version() { sed -n 's,.*<VersionPrefix>\(.*\)</VersionPrefix>.*,\1,p' Directory.Build.props; }

# Exits with 75, which the CI driver reports as skipped, unless all these programs are installed.
needs() {
  local program
  for program; do
    command -v "$program" >/dev/null || { echo "needs $program; as root, .ci/install all installs it" >&2; exit 75; }
  done
}

# Puts the program $1 on the PATH. If it is missing, this installs the package $2 (NAME=VERSION) in artifacts/NAME.
from_conda() {
  local prefix=$PWD/artifacts/${2%%=*}
  PATH=$PATH:$prefix/bin
  if command -v "$1" >/dev/null; then return; fi
  command -v micromamba >/dev/null || { echo "needs $1, or micromamba to install it" >&2; return 75; }
  timeout 300 micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge "$2" </dev/null ||
    { echo "could not install $2 from conda-forge" >&2; return 75; }
}

# Lists the files that the project $1 is built from: its own, those of the projects that it references (recorded by the
# last restore), and the shared settings. Further arguments are tests for find.
sources() {
  local folders
  mapfile -t folders < <(
    sed -n 's,.*"projectPath": "\(.*\)/[^/]*".*,\1,p' "$1/obj/${1##*/}.csproj.nuget.dgspec.json" | sort -u
  )
  find "${folders[@]}" proto ./*.props ./*/*.props src/*.c global.json .editorconfig BannedSymbols.txt \
    \( -name bin -o -name obj \) -prune -o -type f "${@:2}" -print | sort
}

# Identifies the content of the files that match these pathspecs and that git does not ignore.
fingerprint() {
  git ls-files -z --cached --others --exclude-standard -- "$@" | sort -zu |
    { xargs -0 sha256sum -- 2>/dev/null || true; } | sha256sum | cut -d ' ' -f 1
}

# Runs a build command of dotnet, one at a time, because two steps of the CI driver may need the same project.
# Directory.Build.props explains the variable.
compile() {
  set -- env DOTNET_TieredPGO=0 dotnet "$@"
  mkdir -p artifacts
  if command -v flock >/dev/null; then flock -o artifacts/build.lock "$@"; else "$@"; fi
}

# Builds each project in which a source file was added, removed or changed since this function last built it. It prints
# only errors, so that the output of the program that is started next stays readable.
build_changed() {
  local project built reason begin
  for project; do
    built=$project/bin/Release/sources reason="sources changed"
    if is_current "$project" "$built"; then continue; fi
    [ -f "$built" ] || reason="first use"
    echo "building ${project##*/}: $reason" >&2
    rm -f "$built"  # a failed build must not count as current
    begin=$(mktemp) # a file that is edited during the build is newer than this one
    compile msbuild "$project" -restore -p:Configuration=Release -v:q -nologo >&2 || { rm "$begin"; return 1; }
    mark_built "$project" "$built" "$begin"
    rm "$begin"
  done
}

# Records in the file $2 that the project $1 was built from the sources that were not newer than the file $3.
mark_built() {
  sources "$1" >"$2"
  touch -r "$3" "$2"
}

# Succeeds if the record $2 of mark_built still describes the sources of the project $1.
is_current() { [ -f "$2" ] && sources "$1" | cmp -s - "$2" && [ -z "$(sources "$1" -newer "$2")" ]; }

# Builds every project with the analyzers. Without options the result is recorded, so build_changed skips these projects.
build_solution() {
  local begin project status=0
  begin=$(mktemp)
  compile build DynaCluster.sln -p:RunAnalyzers=true "$@" || status=$?
  if [ "$status" -eq 0 ] && [ $# -eq 0 ]; then
    while read -r project; do
      mark_built "$project" "$project/bin/Release/sources" "$begin"
    done < <(sed -n 's,^Project.*"\([^"]*\)\\[^\\]*\.csproj".*,\1,p' DynaCluster.sln | tr '\134' /)
  fi
  rm "$begin"
  return "$status"
}

# Replaces this shell with a program of this build. Arguments: its project, its name, its options.
start() {
  build_changed "$1"
  exec "$1/bin/Release/net11.0/$2" "${@:3}"
}

# Installs a gcc that links programs for the processor $1 (x86_64 or aarch64) against glibc 2.34, whatever this system has.
# Prints the prefix of its tools' paths.
portable_gcc() {
  local prefix=$PWD/artifacts/gcc-$1 target=${1#x86_}
  if [ ! -x "$prefix/bin/$1-conda-linux-gnu-gcc" ]; then
    command -v micromamba >/dev/null || { echo "needs micromamba to install a linker for glibc 2.34" >&2; return 75; }
    timeout 600 micromamba create --yes --quiet --prefix "$prefix" --channel conda-forge \
      "gcc_impl_linux-$target=14.3" "sysroot_linux-$target=2.34" </dev/null >&2 || return 75
  fi
  rm -f "$prefix"/lib/gcc/*/*/specs # it would put the path of this installation into each program
  echo "$prefix/bin/$1-conda-linux-gnu-"
}

# Compiles the project $1 to native code in the directory $2, with the code generation of a release. To save time, it
# takes the libraries of the normal build, and keeps function names but no other debug information. To cross-compile, add
# the runtime identifier and the linker.
compile_native() {
  local linker=gcc runtime
  if command -v clang >/dev/null; then linker=clang; fi
  command -v "$linker" >/dev/null || { echo "Native code needs clang or gcc: apt-get install gcc zlib1g-dev" >&2; return 1; }
  runtime=$(dotnet msbuild "$1" -getProperty:NETCoreSdkPortableRuntimeIdentifier)
  compile publish "$1" -c Release -v q -clp:ErrorsOnly --nologo -r "${3:-$runtime}" -p:PublishAot=true \
    -p:BuildProjectReferences=false -p:NativeDebugSymbols=false -p:StripSymbols=false \
    "-p:CppCompilerAndLinker=${4:-$linker}" -o "$2" >&2
}

# Compiles the server, dyna or both to native code in artifacts/native.
build_native() {
  local program project built
  mkdir -p artifacts/native
  [ $# -gt 0 ] || set -- server dyna
  for program; do
    case $program in
      server) project=src/DynaCluster.Server ;;
      dyna) project=src/DynaCluster.Cli ;;
      *) echo "usage: ./dev build native [server|dyna]" >&2; return 2 ;;
    esac
    built=artifacts/native/$program.sources
    if is_current "$project" "$built"; then continue; fi
    echo "compiling ${project##*/} to native code in artifacts/native" >&2
    rm -f "$built"
    touch "$built.begin"
    build_changed "$project"
    compile_native "$project" artifacts/native
    mark_built "$project" "$built" "$built.begin"
    rm "$built.begin"
  done
}

# Makes the release VERSION-dev.0 unless it is current, and puts its programs in artifacts/native for the tests.
build_release() {
  local name content record=artifacts/release-build/content begin=artifacts/release-build/begin
  [ $# -eq 0 ] || { echo "usage: ./dev build release. To choose the version, use ./dev release VERSION." >&2; return 2; }
  name=$(version)-dev.0
  build_changed src/DynaCluster.Server src/DynaCluster.Cli # mark_built needs their lists of projects
  mkdir -p artifacts/{native,release-build}
  touch "$begin"
  content=$(fingerprint src proto deploy/{release,debian,npm,python,Dockerfile} 'Directory.*.props' global.json LICENSE \
    NOTICE CHANGELOG.md .dockerignore)
  if [ ! -f "artifacts/release/$name/SHA256SUMS" ] || [ "artifacts/release/$name/SHA256SUMS" -nt "$record" ] ||
    [ "$(cat "$record")" != "$content" ]; then
    deploy/release/make "$name"
    echo "$content" >"$record"
  fi
  rm -f artifacts/native/{server,dyna}.sources # a partly extracted program must not count as current
  tar --strip-components=1 -C artifacts/native -xzf "artifacts/release/$name"/dynacluster-*[64].tar.gz
  mark_built src/DynaCluster.Server artifacts/native/server.sources "$begin"
  mark_built src/DynaCluster.Cli artifacts/native/dyna.sources "$begin"
  echo "artifacts/native has the programs of artifacts/release/$name"
}

# Compiles the project $1 of an earlier commit into the directory $2, to native code unless $3 is empty. The program
# contains the version of .NET that the commit targets, which need not be installed.
compile_former() {
  local options=("$1" -c Release -v q -clp:ErrorsOnly --nologo -p:RunAnalyzers=false)
  if [ -n "$3" ]; then
    compile build "${options[@]}" && compile_native "$1" "$2"
  else
    compile publish "${options[@]}" --self-contained --use-current-runtime -o "$2"
  fi
}

# Prints the path of an earlier commit's server, which is built once and kept. Arguments: [--native] [COMMIT].
former_server() {
  local native=""
  if [ "${1:-}" = --native ]; then native=-native && shift; fi
  local name=${1:-$oldest_upgradable} commit folder source status=0
  if ! commit=$(git rev-parse --verify --quiet "$name^{commit}"); then
    echo "needs commit $name, which this clone does not have; in a shallow clone, run git fetch --unshallow" >&2
    return 75
  fi
  folder=artifacts/builds/$commit$native
  if [ ! -x "$folder/dynacluster" ]; then
    say "Building the server of $name" >&2
    mkdir -p artifacts/builds
    source=$(mktemp -d artifacts/builds/source-XXXXXX)
    git archive "$commit" | tar -x -C "$source" &&
      SourceRevisionId=$commit compile_former "$source/src/DynaCluster.Server" "$source/built" "$native" >&2 &&
      { [ -d "$folder" ] || mv "$source/built" "$folder"; } || status=1 # another step may have built it meanwhile
    rm -rf "$source"
    [ "$status" -eq 0 ] || return "$status"
  fi
  echo "$PWD/$folder/dynacluster"
}
