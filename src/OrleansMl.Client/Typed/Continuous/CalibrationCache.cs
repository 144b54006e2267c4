using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Serving.Retraining;

namespace OrleansMl.Client.Typed.Continuous;

/// <summary>Holds a model's latest calibration. A failed read keeps the earlier one, so that it fails no prediction.</summary>
internal sealed partial class CalibrationCache(IClusterCalls cluster, string model, ILogger logger)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private volatile Calibration? _current;
    private Task? _first;
    private long _readAt;
    private int _version;
    private int _isReading;
    private bool _hasFailed;

    public Calibration? Current => _current;

    /// <inheritdoc cref="RetrainingStatus.RuleOutcomes"/>
    public IReadOnlyDictionary<string, IReadOnlyDictionary<string, double>>? RuleOutcomes
    {
        get;
        private set;
    }

    /// <summary>Completes once a read was attempted, or has taken too long for a prediction to wait.</summary>
    public Task First
    {
        get
        {
            if (Volatile.Read(ref _first) is { } first)
                return first;
            lock (_lock)
                return _first ??= ReadFirstAsync();
        }
    }

    /// <summary>Starts a read in the background if a newer version has responded, or the last read is old.</summary>
    public void Observe(int version)
    {
        var isDue =
            version > Volatile.Read(ref _version)
            || TimeProvider.System.GetElapsedTime(Volatile.Read(ref _readAt)) >= MaxAge;
        if (!isDue || Interlocked.Exchange(ref _isReading, 1) == 1)
            return;

        Volatile.Write(ref _version, version);
        _ = Task.Run(async () =>
        {
            await ReadAsync(CancellationToken.None);
            Volatile.Write(ref _isReading, 0);
        });
    }

    public async Task ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            Set(await cluster.GetRetrainingAsync(model, cancellationToken));
            _hasFailed = false;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            if (!_hasFailed)
                LogUnread(logger, model, error.Message);
            _hasFailed = true;
        }
        Volatile.Write(ref _readAt, TimeProvider.System.GetTimestamp());
    }

    // Reads can overtake each other.
    public void Set(RetrainingStatus status)
    {
        var calibration = status.Calibration;
        lock (_lock)
        {
            RuleOutcomes = status.RuleOutcomes;
            if (calibration is not null && !(calibration.At < _current?.At))
                _current = calibration;
            _first ??= Task.CompletedTask;
        }
    }

    private async Task ReadFirstAsync() =>
        await Task.Run(() => ReadAsync(CancellationToken.None))
            .WaitAsync(MaxAge, TimeProvider.System)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    [LoggerMessage(
        LogLevel.Warning,
        "The calibration of model {Model} could not be read, so predictions use the earlier one, if any: {Reason}"
    )]
    private static partial void LogUnread(ILogger logger, string model, string reason);
}
