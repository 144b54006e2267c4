using System.Collections.Concurrent;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Work;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Training.Acceleration;

/// <summary>
/// Tracks which of this silo's GPUs are available. Each is probed at startup, after an attempt failed on it, and periodically while it
/// is unavailable. CPU slots are probed only with the node's own LibTorch, which may fail to load.
/// </summary>
internal sealed partial class AcceleratorMonitor(
    string silo,
    IReadOnlyList<string> accelerators,
    IAcceleratorProbe probe,
    IOptions<WorkerOptions> options,
    TimeProvider time,
    ILogger<AcceleratorMonitor> logger
) : BackgroundService
{
    private const string Starting = "the silo is probing its GPUs";

    private readonly ConcurrentDictionary<string, string> _problems = new();
    private volatile bool _isStarting =
        accelerators.Any(IsGpu) || (accelerators.Count > 0 && options.Value.LibTorch is not null);

    /// <summary>Raised when a slot may have become available or unavailable. Handlers must return at once.</summary>
    public event EventHandler? Changed;

    public static bool IsGpu(string accelerator) =>
        Accelerators.OfSlot(accelerator) == Accelerators.Cuda;

    /// <summary>Returns the reason why a compute slot accepts no tasks, or null if it accepts them.</summary>
    /// <remarks>The CPU slots also wait for the first probes; otherwise they would take the tasks that prefer a GPU.</remarks>
    public string? ProblemOf(string slot) =>
        _isStarting ? Starting : _problems.GetValueOrDefault(WorkerCall.DeviceOf(slot));

    /// <summary>Probes the accelerator of a run's failed attempt. If the accelerator has failed, returns a verdict that does not count against the run.</summary>
    public async Task<AttemptVerdict> ReviewAsync(
        string accelerator,
        AttemptVerdict verdict,
        CancellationToken cancellationToken
    )
    {
        var isReported = AcceleratorAttempts.Matches(verdict.Outcome, verdict.Error);
        var isSuspect =
            verdict.Outcome
            is AttemptOutcome.Error
                or AttemptOutcome.Crashed
                or AttemptOutcome.Hung;
        if (!IsGpu(accelerator) || !(isReported || isSuspect))
            return verdict;

        return await ProbeAsync(accelerator, cancellationToken) is { } problem && !isReported
            ? AttemptVerdict.DeviceError($"{problem} {verdict.Error}")
            : verdict;
    }

    /// <summary>Awaits a task's worker, and probes its accelerator if the worker fails.</summary>
    /// <exception cref="AcceleratorFailureException">The worker reported an accelerator error, or the probe failed.</exception>
    public async Task<T> GuardAsync<T>(string accelerator, Task<T> worker, CancellationToken stop)
    {
        try
        {
            return await worker;
        }
        catch (Exception error)
            when (IsGpu(accelerator)
                && !stop.IsCancellationRequested
                && error is not InvalidInputException
            )
        {
            if (
                await ProbeAsync(accelerator, stop) is { } problem
                && error is not AcceleratorFailureException
            )
                throw new AcceleratorFailureException($"{problem} {error.Message}", error);
            throw;
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!_isStarting)
            return;

        await ProbeAllAsync(
            accelerators.Where(accelerator =>
                IsGpu(accelerator) || options.Value.LibTorch is not null
            ),
            stoppingToken
        );
        _isStarting = false;
        Changed?.Invoke(this, EventArgs.Empty);

        var period = TimeSpan.FromSeconds(options.Value.DeviceProbeSeconds);
        while (!stoppingToken.IsCancellationRequested)
        {
            await Task.Delay(period, time, stoppingToken);
            await ProbeAllAsync(_problems.Keys, stoppingToken);
        }
    }

    private Task<string?[]> ProbeAllAsync(
        IEnumerable<string> gpus,
        CancellationToken cancellationToken
    ) => Task.WhenAll(gpus.Select(gpu => ProbeAsync(gpu, cancellationToken)));

    /// <summary>Probes an accelerator and records the result. Returns its problem, or null if it is available.</summary>
    private async Task<string?> ProbeAsync(string accelerator, CancellationToken cancellationToken)
    {
        var slot = $"{silo}/{accelerator}";
        var problem = (await probe.ProbeAsync(accelerator, cancellationToken)).Error;
        if (problem is null)
        {
            if (_problems.TryRemove(accelerator, out _))
                LogAvailable(slot);
        }
        else
        {
            if (!_problems.ContainsKey(accelerator))
                LogUnavailable(slot, problem);
            _problems[accelerator] = problem;
        }

        SiloTelemetry.SlotUnavailable.Record(
            problem is null ? 0 : 1,
            new KeyValuePair<string, object?>("silo", silo),
            new KeyValuePair<string, object?>("slot", slot)
        );
        Changed?.Invoke(this, EventArgs.Empty);
        return problem;
    }

    [LoggerMessage(LogLevel.Warning, "Slot {Slot} is unavailable and accepts no tasks: {Reason}")]
    private partial void LogUnavailable(string slot, string reason);

    [LoggerMessage(LogLevel.Information, "Slot {Slot} is available again")]
    private partial void LogAvailable(string slot);
}
