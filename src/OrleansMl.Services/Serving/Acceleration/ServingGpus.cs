using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Acceleration;

namespace OrleansMl.Services.Serving.Acceleration;

/// <summary>This silo's GPUs, and the failures that keep versions off them. Thread-safe.</summary>
internal sealed partial class ServingGpus(
    IOptions<PredictorOptions> options,
    TimeProvider time,
    ILogger<ServingGpus> logger,
    ServingAcceleratorSettings? settings = null
) : IDisposable
{
    private static readonly ServingDevice[] Requests =
    [
        ServingDevice.Auto,
        ServingDevice.Cuda,
        ServingDevice.Webgpu,
    ];

    private readonly Lock _gate = new();
    private readonly Dictionary<ServingGpu, Exclusion> _outages = [];
    private readonly Dictionary<ModelVersionId, History> _versions = [];

    /// <summary>Raised when a version must leave a GPU, or with no version, when all must.</summary>
    public event EventHandler<GpuFailureEventArgs>? Failed;

    public IReadOnlyList<ServingGpu> All { get; } =
    [.. (settings?.Devices ?? []).Select(budget => new ServingGpu(budget, time))];

    public static ServingDevice RequestOf(ServingPolicy policy) =>
        policy.Device ?? ServingDevice.Cpu;

    /// <summary>Returns the GPUs that a version may try now, those with the most free memory first.</summary>
    public List<ServingGpu> FindCandidates(ModelVersionId version, ServingDevice requested)
    {
        lock (_gate)
            return
            [
                .. Matching(requested)
                    .Where(gpu => FindReason(version, requested, gpu) is null)
                    .OrderBy(gpu => gpu.Kind)
                    .ThenByDescending(gpu => gpu.BudgetBytes - gpu.ReservedBytes),
            ];
    }

    /// <summary>Explains why a version that requests a GPU runs on the CPU.</summary>
    public string ExplainFallback(ModelVersionId version, ServingDevice requested)
    {
        if (!Matching(requested).Any())
            return $"This silo has no {NameOf(requested)} (Silo:ServingDevices). It forwards requests to a silo that has one, if possible.";

        lock (_gate)
            return string.Join(
                ' ',
                Matching(requested)
                    .Select(gpu =>
                        FindReason(version, requested, gpu)
                        ?? $"The next request moves the version to {gpu.Name}."
                    )
                    .Distinct(StringComparer.Ordinal)
            );
    }

    /// <summary>Returns a phrase for the GPU that a policy requests.</summary>
    public static string NameOf(ServingDevice requested) =>
        requested switch
        {
            ServingDevice.Cuda => "cuda device",
            ServingDevice.Webgpu => "webgpu device",
            _ => "GPU",
        };

    /// <summary>Returns the memory to allow for a version's activations.</summary>
    public long WorkspaceOf(ModelVersionId version)
    {
        lock (_gate)
            return _versions.GetValueOrDefault(version)?.WorkspaceBytes
                ?? options.Value.DeviceWorkspaceBytes;
    }

    /// <summary>Keeps a version on the CPU for as long as its policy says <c>auto</c>.</summary>
    public void PreferCpu(ModelVersionId version, string reason)
    {
        lock (_gate)
            HistoryOf(version).CpuPreference = reason;
    }

    /// <summary>Records that a version failed to load or run on a GPU, and removes the affected versions from it.</summary>
    public void RecordFailure(ModelVersionId version, ServingGpu gpu, AcceleratorException error)
    {
        if (error.Fault == AcceleratorFault.Unavailable)
        {
            RecordOutage(gpu, error);
            return;
        }

        lock (_gate)
        {
            var history = HistoryOf(version);
            if (error.Fault == AcceleratorFault.MemoryLimit)
                history.WorkspaceBytes += Math.Max(history.WorkspaceBytes, error.RequestedBytes);
            else
                history.Exclusions[gpu] = Exclude(error);
        }
        if (error.Fault == AcceleratorFault.Failed)
            gpu.CountFailure();
        LogFailed(version, gpu.Name, error.Message);
        Failed?.Invoke(this, new(gpu, version));
    }

    /// <summary>Takes a GPU out of use until the retry delay has passed.</summary>
    public void RecordOutage(ServingGpu gpu, AcceleratorException error)
    {
        bool isNews;
        lock (_gate)
        {
            var previous = _outages.GetValueOrDefault(gpu);
            isNews = !IsActive(previous) && previous?.Reason != error.Message;
            if (!IsActive(previous))
            {
                _outages[gpu] = Exclude(error);
                gpu.CountFailure();
            }
        }
        if (isNews)
            LogOutage(error.Message);
        Failed?.Invoke(this, new(gpu, null));
    }

    /// <summary>Forgets a version's failures, so that its next load tries every GPU again.</summary>
    public void Forget(ModelVersionId version)
    {
        lock (_gate)
            _versions.Remove(version);
    }

    /// <summary>Reports to other silos which requests this one would run on a GPU; null if it has none.</summary>
    public GpuReport? Report()
    {
        if (All.Count == 0)
            return null;

        lock (_gate)
            return new GpuReport
            {
                Working =
                [
                    .. All.Where(gpu => !IsActive(_outages.GetValueOrDefault(gpu)))
                        .Select(gpu => gpu.Kind),
                ],
                Declined = _versions.Keys.ToDictionary(
                    version => version,
                    version =>
                        Array.FindAll(Requests, each => FindCandidates(version, each).Count == 0)
                ),
            };
    }

    public void Dispose()
    {
        foreach (var gpu in All)
            gpu.Dispose();
    }

    private IEnumerable<ServingGpu> Matching(ServingDevice requested) =>
        All.Where(gpu => ServingGpu.Satisfies(gpu.Kind, requested));

    // The caller must hold the lock.
    private string? FindReason(ModelVersionId version, ServingDevice requested, ServingGpu gpu)
    {
        var history = _versions.GetValueOrDefault(version);
        if (requested == ServingDevice.Auto && history?.CpuPreference is { } preference)
            return preference;

        Exclusion?[] exclusions =
        [
            history?.Exclusions.GetValueOrDefault(gpu),
            _outages.GetValueOrDefault(gpu),
        ];
        return Array.Find(exclusions, IsActive)?.Reason;
    }

    // The caller must hold the lock.
    private History HistoryOf(ModelVersionId version)
    {
        if (_versions.TryGetValue(version, out var history))
            return history;

        // Forgetting costs each version only one more attempt.
        if (_versions.Count >= options.Value.SessionLimit)
            _versions.Clear();
        var created = new History() { WorkspaceBytes = options.Value.DeviceWorkspaceBytes };
        _versions[version] = created;
        return created;
    }

    private Exclusion Exclude(AcceleratorException error) =>
        new(
            error.Message,
            error.Fault == AcceleratorFault.Unsupported
                ? DateTimeOffset.MaxValue
                : time.GetUtcNow() + options.Value.DeviceRetryDelay
        );

    private bool IsActive(Exclusion? exclusion) => exclusion?.Until > time.GetUtcNow();

    [LoggerMessage(LogLevel.Warning, "Model version {Version} cannot use {Device}: {Reason}")]
    private partial void LogFailed(ModelVersionId version, string device, string reason);

    [LoggerMessage(LogLevel.Warning, "{Reason} Its models run on another GPU or on the CPU.")]
    private partial void LogOutage(string reason);

    private sealed record Exclusion(string Reason, DateTimeOffset Until);

    private sealed class History
    {
        public Dictionary<ServingGpu, Exclusion> Exclusions { get; } = [];

        public string? CpuPreference { get; set; }

        public long WorkspaceBytes { get; set; }
    }
}
