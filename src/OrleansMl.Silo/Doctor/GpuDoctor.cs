using System.Runtime.InteropServices;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Acceleration;
using OrleansMl.Core.Training.Jobs.Checks;
using OrleansMl.Engines.Onnx;
using OrleansMl.Hosting.History;
using OrleansMl.Hosting.Operations;
using OrleansMl.Hosting.Training.Acceleration;

namespace OrleansMl.Silo.Doctor;

/// <summary>The checks of <c>oml doctor --gpu</c>. They run one at a time, so that they do not distort each other's speed.</summary>
internal sealed class GpuDoctor(
    SiloConfiguration configuration,
    GpuWorkloads workloads,
    TimeProvider time
)
{
    /// <summary>Rounding accumulates in a backward pass.</summary>
    private const double GradientTolerance = 1e-3;

    private readonly Dictionary<string, Measurement> _references = new(StringComparer.Ordinal);
    private readonly List<DoctorCheck> _checks = [];
    private IReadOnlyList<string> _detected = [];

    /// <summary>Checks the configured GPUs, or those of the machine if none is configured.</summary>
    /// <param name="nodeChecks">The node's other checks. A device that failed there has been reported already.</param>
    /// <param name="cancellationToken">Interrupts the checks.</param>
    public async Task<IReadOnlyList<DoctorCheck>> CheckAsync(
        IReadOnlyList<DoctorCheck> nodeChecks,
        CancellationToken cancellationToken
    )
    {
        await AddAsync("machine", DescribeMachineAsync, cancellationToken);

        string[] slots = [.. configuration.Silo.TrainingDevices().Where(AcceleratorMonitor.IsGpu)];
        string[] serving = [.. configuration.Silo.ServingBudgets().Select(gpu => gpu.Device)];
        if (slots.Length + serving.Length == 0)
            (slots, serving) = Detect();

        foreach (var device in slots.Where(device => !HasFailed($"slot {device}")))
            await CheckSlotAsync(device, cancellationToken);
        foreach (var device in serving.Where(device => !HasFailed($"serving {device}")))
            await AddAsync(
                $"{device} serving",
                token => CheckServingAsync(device, token),
                cancellationToken
            );

        if (slots.Length + serving.Length == 0)
            _checks.Add(
                new DoctorCheck(
                    "GPUs",
                    false,
                    "No GPU was found. Name one in Silo:Slots or Silo:ServingDevices."
                )
            );
        return _checks;

        bool HasFailed(string name) => nodeChecks.Any(check => check.Name == name && !check.Passed);
    }

    /// <summary>Returns the check that a device's results are within a tolerance of the CPU's.</summary>
    internal static DoctorCheck Compare(Measurement reference, Measurement actual, double tolerance)
    {
        var difference = actual.DifferenceFrom(reference);
        var passed = difference <= tolerance;
        var verdict = passed
            ? $"matches the CPU within {difference:0.0e0}"
            : $"Wrong results: they differ from the CPU's by {difference:0.0e0} of the largest value, expected at most {tolerance:0e0}";
        return new DoctorCheck(
            "",
            passed,
            $"{verdict}; {actual.ExamplesPerSecond:N0} examples per second (CPU: {reference.ExamplesPerSecond:N0})"
        )
        {
            ExamplesPerSecond = Math.Round(actual.ExamplesPerSecond, 1),
            CpuExamplesPerSecond = Math.Round(reference.ExamplesPerSecond, 1),
            Difference = double.IsFinite(difference) ? difference : null,
        };
    }

    private async Task<DoctorCheck> DescribeMachineAsync(CancellationToken cancellationToken)
    {
        var gpus = await new GpuSource(
            configuration.Silo.Name,
            Environment.GetEnvironmentVariable("PATH"),
            time
        ).DescribeAsync(cancellationToken);
        _detected = [.. gpus.Select(gpu => gpu.Device)];

        var workers = configuration.Workers;
        string[] facts =
        [
            $"OrleansMl {typeof(GpuDoctor).Assembly.GetName().Version!.ToString(3)} on {RuntimeInformation.OSDescription} ({RuntimeInformation.OSArchitecture})",
            $"{Environment.ProcessorCount} cores",
            $"Workers:Threads {workers.Threads}",
            $"TF32 {(workers.AllowTf32 ? "allowed" : "off")}",
            .. gpus.Select(gpu => $"{gpu.Device} is {gpu.Description}")
                .DefaultIfEmpty("no GPU known to nvidia-smi"),
        ];
        return new DoctorCheck("", true, string.Join("; ", facts));
    }

    private (string[] Slots, string[] Serving) Detect()
    {
        var roles = configuration.Silo.Roles;
        string[] candidates = roles.Contains(SiloRoles.Serve) ? [.. _detected, "webgpu:0"] : [];
        return (
            roles.Contains(SiloRoles.Train) ? [.. _detected] : [],
            [.. candidates.Where(CanServe)]
        );
    }

    // A node needs only one of the two providers, so one that was not asked for may be missing.
    private bool CanServe(string device)
    {
        try
        {
            OnnxDiagnostics.CheckDevice(device);
            return true;
        }
        catch (AcceleratorException e)
        {
            _checks.Add(
                new DoctorCheck($"{device} serving", true, $"Not checked. {e.Message}")
                {
                    IsWarning = true,
                }
            );
            return false;
        }
    }

    private async Task CheckSlotAsync(string device, CancellationToken cancellationToken)
    {
        await Add(
            "training",
            workloads.TrainAsync,
            TestTrainings.ToleranceOf(configuration.Workers)
        );

        // A device that cannot train at all would repeat its error for all other work.
        if (_checks[^1] is { Passed: false, ExamplesPerSecond: null })
            return;

        await Add("scoring", workloads.ScoreAsync, AcceleratorParity.Tolerance);
        await Add("gradients", workloads.ExplainAsync, GradientTolerance);
        await Add("simulation", workloads.SimulateAsync, GradientTolerance);

        Task Add(
            string work,
            Func<string, CancellationToken, Task<Measurement>> run,
            double tolerance
        ) =>
            AddAsync(
                $"{device} {work}",
                async token =>
                {
                    if (!_references.TryGetValue(work, out var reference))
                    {
                        reference = await run(TestTrainings.Cpu, token);
                        _references[work] = reference;
                    }
                    return Compare(reference, await run(device, token), tolerance);
                },
                cancellationToken
            );
    }

    private async Task<DoctorCheck> CheckServingAsync(
        string device,
        CancellationToken cancellationToken
    )
    {
        var (reference, _) = await workloads.ServeAsync(TestTrainings.Cpu, cancellationToken);
        var (actual, cpuNodes) = await workloads.ServeAsync(device, cancellationToken);

        var check = Compare(reference, actual, AcceleratorParity.Tolerance);
        var onCpu = cpuNodes!.Select(node => $"{node.Value} {node.Key}").DefaultIfEmpty("none");
        return check with
        {
            Detail =
                $"{check.Detail}; nodes on the CPU: {string.Join(", ", onCpu)}; {OnnxDiagnostics.DescribeDevice(device)}",
        };
    }

    // A check starts up to three workers.
    private async Task AddAsync(
        string name,
        Func<CancellationToken, Task<DoctorCheck>> check,
        CancellationToken cancellationToken
    ) =>
        _checks.Add(
            await DoctorCheck.GuardAsync(
                name,
                check,
                TimeSpan.FromSeconds(3 * configuration.Workers.StartTimeoutSeconds),
                time,
                cancellationToken
            )
        );
}
