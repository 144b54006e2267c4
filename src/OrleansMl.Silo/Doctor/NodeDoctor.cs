using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansMl.Code.Running;
using OrleansMl.Contracts;
using OrleansMl.Core.Operations;
using OrleansMl.Engines.Onnx;
using OrleansMl.Hosting.Operations;
using OrleansMl.Platform;
using OrleansMl.Storage;

namespace OrleansMl.Silo.Doctor;

/// <summary>Checks whether a silo with this configuration can work on this machine. It takes no lock and opens no port.</summary>
internal sealed class NodeDoctor(SiloConfiguration configuration, string scratch, TimeProvider time)
{
    private static readonly TimeSpan StorageTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Whether to also run and measure each kind of work on each GPU.</summary>
    public bool ChecksGpus { get; init; }

    /// <summary>Runs all checks, prints them as a JSON array, and returns whether all passed.</summary>
    public static async Task<bool> RunAsync(SiloConfiguration configuration, bool checksGpus)
    {
        NativeEnvironment.KeepFilesPrivate();
        NativeEnvironment.DisableOnnxRuntimeTelemetry();

        // A signal cancels the checks instead of the process, so that workers and temporary files are removed.
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Cancel);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Cancel);
        using var requests = HostPlatform.Processes.ListenForStop(stop.Cancel);

        var scratch = Directory.CreateTempSubdirectory("oml-doctor-");
        try
        {
            var doctor = new NodeDoctor(configuration, scratch.FullName, TimeProvider.System)
            {
                ChecksGpus = checksGpus,
            };
            var checks = await doctor.CheckAsync(stop.Token);
            System.Console.WriteLine(JsonSerializer.Serialize(checks, ContractsJson.Options));
            return checks.All(check => check.Passed);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }

        void Cancel(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    /// <summary>Runs all checks. Those that may wait for a server or a device run concurrently.</summary>
    public async Task<IReadOnlyList<DoctorCheck>> CheckAsync(CancellationToken cancellationToken)
    {
        var storage = new StorageDiagnostics(configuration.Storage, time);
        var staging = Path.Combine(scratch, "staging");
        var basics = Task.WhenAll(
            Check("data folder", _ => Task.FromResult(CheckDataFolder())),
            Check("database", storage.CheckDatabaseAsync),
            Check("artifact store", token => storage.CheckArtifactsAsync(staging, token))
        );
        var runtime = await Check("ONNX Runtime", _ => Task.FromResult(OnnxDiagnostics.Check()));

        await using var trainings = new TestTrainings(configuration, scratch);
        var training = configuration.Silo.Roles.Contains(SiloRoles.Train)
            ? await CheckTrainingAsync(trainings, cancellationToken)
            : [];
        var serving = await Task.WhenAll(
            configuration
                .Silo.ServingBudgets()
                .Select(gpu =>
                    Check($"serving {gpu.Device}", _ =>
                        Task.FromResult(OnnxDiagnostics.CheckDevice(gpu.Device))
                    )
                )
        );

        DoctorCheck[] compute = [runtime, .. serving, .. training];
        if (ChecksGpus)
        {
            var doctor = new GpuDoctor(
                configuration,
                new GpuWorkloads(trainings, scratch, time),
                time
            );
            var gpus = await doctor.CheckAsync(compute, cancellationToken);
            compute = [.. compute.Concat(gpus).Select(check => check with { IsInReport = true })];
        }
        return [.. await basics, .. compute, .. CheckCodeNetwork(), .. CheckSandbox()];

        Task<DoctorCheck> Check(string name, Func<CancellationToken, Task<string>> check) =>
            GuardAsync(
                name,
                async token => new DoctorCheck(name, true, await check(token)),
                StorageTimeout,
                cancellationToken
            );
    }

    private static List<DoctorCheck> CheckSandbox() =>
        HostPlatform.MissingSandbox is { } missing
            ? [new DoctorCheck("sandbox", true, missing) { IsWarning = true }]
            : [];

    /// <summary>Recommends a restricted network if the cluster has keys. Without keys, code is an administrator anyway.</summary>
    private List<DoctorCheck> CheckCodeNetwork()
    {
        const string Name = "code network";
        if (!configuration.RunsCode || !configuration.Security.IsConfigured())
            return [];

        var environments = new CodeEnvironments(configuration.Code);
        var settings = environments
            .Names.Where(name => !environments.IsNetworkRestricted(name))
            .Select(name => $"Code:Environments:{name}:Network")
            .ToList();
        if (settings.Count == 0)
            return
            [
                new DoctorCheck(Name, true, "code reaches only the gateway and its own workers"),
            ];

        var advice =
            $"Users' code can reach every service that this machine can, such as the database. Set {string.Join(" and ", settings)} to Restricted, with the launcher Bubblewrap, Podman or Docker.";
        return [new DoctorCheck(Name, true, advice) { IsWarning = true }];
    }

    private string CheckDataFolder()
    {
        var found = StorageDiagnostics.CheckFolder(configuration.Silo.DataDirectory);
        if (!Directory.Exists(configuration.Silo.DataDirectory))
            return found;

        var disk = new DriveInfo(Path.GetFullPath(configuration.Silo.DataDirectory));
        var minimum = Math.Min(configuration.Silo.MinFreeBytes, disk.TotalSize / 10);
        return disk.AvailableFreeSpace >= minimum
            ? found
            : throw new IOException(
                $"{found}, but the silo needs at least {minimum / 1e9:F1} GB free to accept runs (Silo:MinFreeBytes). Free some space."
            );
    }

    private async Task<IReadOnlyList<DoctorCheck>> CheckTrainingAsync(
        TestTrainings trainings,
        CancellationToken cancellationToken
    )
    {
        var timeout = TimeSpan.FromSeconds(configuration.Workers.StartTimeoutSeconds);

        // All CPU slots are the same device, so they share the reference run.
        var cpu = GuardAsync("LibTorch", CheckNetworkAsync, timeout, cancellationToken);
        var trees = GuardAsync("LightGBM", trainings.CheckTreesAsync, timeout, cancellationToken);
        var slots = configuration.Silo.TrainingDevices().Select(CheckSlotAsync).ToArray();

        var library = await cpu is { Passed: true, IsWarning: not true }
            ? new DoctorCheck(
                "LibTorch",
                true,
                $"trained a network in the worker{DescribeLibTorch()}"
            )
            : await cpu;
        return [library, await trees, .. await Task.WhenAll(slots)];

        // An application may leave LibTorch out on purpose. A GPU slot still fails without it.
        async Task<DoctorCheck> CheckNetworkAsync(CancellationToken token)
        {
            try
            {
                return await trainings.CheckCpuAsync(token);
            }
            catch (InvalidInputException e) when (e.Cause == ErrorCauses.MissingLibTorch)
            {
                return new DoctorCheck(
                    "",
                    true,
                    "The worker does not include LibTorch, so it trains only boosted trees and linear models."
                )
                {
                    IsWarning = true,
                };
            }
        }

        async Task<DoctorCheck> CheckSlotAsync(string device)
        {
            var check = device.StartsWith("cpu:", StringComparison.Ordinal)
                ? await (await cpu is { IsWarning: true } ? trees : cpu)
                : await GuardAsync(
                    device,
                    token => trainings.CheckGpuAsync(device, token),
                    timeout,
                    cancellationToken
                );
            return check with { Name = $"slot {device}" };
        }
    }

    private string DescribeLibTorch() =>
        configuration.Workers.FindLibTorch() is { } found
            ? $", with version {found.Version} for {(found.HasCuda ? "CUDA" : "CPUs")} from {found.Folder}"
            : "";

    private Task<DoctorCheck> GuardAsync(
        string name,
        Func<CancellationToken, Task<DoctorCheck>> check,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => DoctorCheck.GuardAsync(name, check, timeout, time, cancellationToken);
}
