using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using Microsoft.Extensions.Options;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Hosting.Operations;
using OrleansMl.Platform;

namespace OrleansMl.Hosting.Training;

/// <summary>Starts the installed worker program with the environment that training needs.</summary>
internal sealed partial class WorkerLauncher(
    IOptions<WorkerOptions> options,
    ILogger<WorkerLauncher> logger
) : IWorkerLauncher
{
    // IDENTITY_ and MSI_ hold the address and the secret of Azure's managed identity service.
    private static readonly string[] SecretPrefixes =
    [
        "OML_",
        "OrleansMl_",
        "ConnectionStrings_",
        "AWS_",
        "AZURE_",
        "IDENTITY_",
        "MSI_",
        "OTEL_",
    ];

    /// <inheritdoc/>
    public bool IsInstalled =>
        options.Value.Path is not null || WorkerLocation.IsInstalled(AppContext.BaseDirectory);

    /// <inheritdoc/>
    public WorkerProcess Start(string socketPath, int threads) =>
        WorkerProcess.Start(
            StartInfo(options.Value, threads, "--socket", socketPath),
            options.Value.LogTailLines,
            line => LogLine(line)
        );

    /// <summary>Returns the command line and environment of a worker.</summary>
    /// <exception cref="InvalidOperationException">The worker program is missing, or cannot use the configured LibTorch.</exception>
    internal static ProcessStartInfo StartInfo(
        WorkerOptions options,
        int threads,
        params string[] arguments
    )
    {
        var program = WorkerLocation.Find(options.Path, AppContext.BaseDirectory);
        var start = new ProcessStartInfo();
        if (program.EndsWith(".dll", StringComparison.OrdinalIgnoreCase))
        {
            start.FileName = WorkerLocation.FindDotnet();
            start.ArgumentList.Add(program);
        }
        else
        {
            start.FileName = program;
        }
        foreach (var argument in arguments)
            start.ArgumentList.Add(argument);
        SetEnvironment(start.Environment, threads, options.MemoryLimitBytes, options.AllowTf32);
        options.FindLibTorch()?.Select(start.Environment);
        return start;
    }

    /// <summary>Sets the variables that native libraries read on load, and removes the silo's secrets.</summary>
    internal static void SetEnvironment(
        IDictionary<string, string?> environment,
        int threads,
        long? memoryLimit,
        bool allowTf32 = false
    )
    {
        foreach (var name in environment.Keys.ToArray())
        {
            if (
                SecretPrefixes.Any(prefix =>
                    name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)
                )
            )
                environment.Remove(name);
        }
        if (!HostPlatform.HasLinuxFacilities)
            environment[HostPlatform.PortableVariable] = "1";

        // 'dotnet watch' and debuggers attach to an application through this variable.
        environment.Remove("DOTNET_STARTUP_HOOKS");

        // The worker relies on the invariant culture, which this variable would override.
        environment.Remove("DOTNET_SYSTEM_GLOBALIZATION_INVARIANT");

        var count = threads.ToString(CultureInfo.InvariantCulture);
        environment["OMP_NUM_THREADS"] = count;
        environment["MKL_NUM_THREADS"] = count;
        // Spinning barriers took 39 s instead of 0.5 s on an oversubscribed machine.
        environment["OMP_WAIT_POLICY"] = "passive";
        // Spinning for a few microseconds is harmless and cuts tree training time by a third.
        environment["GOMP_SPINCOUNT"] = "3000";
        // Activations are large and short-lived: returning them to the kernel after each step costs a third of the speed.
        environment["MALLOC_MMAP_THRESHOLD_"] = "1000000000";
        environment["MALLOC_TRIM_THRESHOLD_"] = "1000000000";
        // glibc caches the small remainders of aligned allocations. They keep freed tensors from merging, so the heap would grow with
        // every new batch shape. Huge pages make fine-tuning about 4% faster.
        environment.TryAdd(
            "GLIBC_TUNABLES",
            "glibc.malloc.tcache_count=0:glibc.malloc.mxfast=0:glibc.malloc.hugetlb=1"
        );
        // By default the runtime optimizes whatever is called 30 times, which takes more CPU time than most trials. The value is hexadecimal.
        environment.TryAdd("DOTNET_TC_CallCountThreshold", "400");
        // Otherwise the worker would assume all of the machine's or container's memory when deciding how much to load.
        if (memoryLimit is { } bytes)
            environment["DOTNET_GCHeapHardLimit"] = bytes.ToString(
                "x",
                CultureInfo.InvariantCulture
            );
        SetPrecision(environment, allowTf32);
        environment["ORT_DISABLE_TELEMETRY"] = "1";
        environment["DOTNET_NOLOGO"] = "1";
    }

    // The worker switches TF32 itself, and the two overrides would take precedence.
    private static void SetPrecision(IDictionary<string, string?> environment, bool allowTf32)
    {
        environment.Remove("TORCH_ALLOW_TF32_CUBLAS_OVERRIDE");
        environment.Remove("NVIDIA_TF32_OVERRIDE");
        if (allowTf32)
            environment[WorkerProtocol.Tf32Variable] = "1";
        else
            environment["NVIDIA_TF32_OVERRIDE"] = "0";
    }

    [LoggerMessage(LogLevel.Debug, "Worker: {Line}")]
    private partial void LogLine(string line);
}
