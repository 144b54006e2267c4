# Runtime settings for MSBuild and the compiler. Source this file in the subshell of a build.
# Both programs end before profile-guided optimization and early recompilation pay off. The values are hexadecimal.
export DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=1000 DOTNET_EnableWriteXorExecute=0
# The compiler allocates gigabytes of short-lived objects. It collects them every 256 MiB, without threads that spin.
export DOTNET_gcServer=0 DOTNET_gcConcurrent=0 DOTNET_GCgen0size=10000000 DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
