using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Federated.Routes;

/// <summary>
/// Caches deltas from a job's earlier weights to a round's weights. Each is computed on first request and stays on this gateway's disk until
/// newer ones evict it. Thread-safe.
/// </summary>
internal sealed partial class WeightsDeltas(
    ILocalArtifacts artifacts,
    Spool spool,
    ILogger<WeightsDeltas> logger
) : IDisposable
{
    // A delta that saves less is not worth the device's effort.
    private const double MaxSizeRatio = 0.9;

    // Enough for a few jobs, each with devices that missed a round or two.
    private const int MaxCached = 16;

    private readonly Lock _gate = new();
    private readonly LinkedList<(ArtifactId From, ArtifactId To, Task<DeltaFile?> Made)> _newest =
        new();

    // Compute one at a time, since this competes with serving.
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>
    /// Returns the delta from a device's weights to the round's. Returns null if the device needs the full weights: its own are unknown or too
    /// old, or the delta saves too little.
    /// </summary>
    /// <param name="from">The SHA-256 of the device's weights, as it reported it.</param>
    /// <param name="cancellationToken">Cancels the wait but not the computation, which others may be awaiting.</param>
    /// <exception cref="RequestException">The hash is malformed.</exception>
    public async Task<DeltaFile?> FindAsync(
        RoundPlan round,
        string from,
        CancellationToken cancellationToken
    )
    {
        if (!ArtifactId.TryParse(from, null, out var before))
            throw RequestException.Invalid(
                $"from: expected the SHA-256 of the device's current weights (64 lower-case hexadecimal digits), got '{from}'."
            );
        // Allow only the job's own weights, since a delta reveals both sides.
        return round.BaseBytes < WeightsDelta.LeastBytes || !round.Earlier.Contains(before)
            ? null
            : await Of(before, round.Base).WaitAsync(cancellationToken);
    }

    public void Dispose()
    {
        lock (_gate)
            while (_newest.Last is not null)
                Forget();
        _turn.Dispose();
    }

    private Task<DeltaFile?> Of(ArtifactId from, ArtifactId to)
    {
        lock (_gate)
        {
            foreach (var known in _newest)
                if (known.From == from && known.To == to)
                    return known.Made;
            var made = Task.Run(() => CreateAsync(from, to));
            _newest.AddFirst((from, to, made));
            if (_newest.Count > MaxCached)
                Forget();
            return made;
        }
    }

    private async Task<DeltaFile?> CreateAsync(ArtifactId from, ArtifactId to)
    {
        await _turn.WaitAsync();
        SpoolFolder? folder = null;
        try
        {
            using var before = await artifacts.AcquireAsync(from, CancellationToken.None);
            using var after = await artifacts.AcquireAsync(to, CancellationToken.None);
            var bytes = new FileInfo(after.Path).Length;
            spool.RequireSpace(bytes);
            folder = spool.CreateFolder();
            var into = folder;
            // Takes seconds for a large model, so keep it off the thread pool.
            var delta = await DedicatedThread.RunAsync(
                () => Write(before.Path, after.Path, into),
                CancellationToken.None
            );
            LogCreated(from, to, delta.Bytes, bytes);
            if (delta.Bytes <= MaxSizeRatio * bytes)
                return delta;
        }
        catch (Exception error)
        {
            // Falling back to the full weights is always correct.
            LogCreateFailed(error, from, to);
        }
        finally
        {
            _turn.Release();
        }
        folder?.Dispose();
        return null;
    }

    private static DeltaFile Write(string before, string after, SpoolFolder folder)
    {
        var path = folder.NextFile();
        using (var old = File.OpenRead(before))
        using (var next = File.OpenRead(after))
        using (var into = File.Create(path))
            WeightsDelta.Write(old, next, into);
        return new DeltaFile(folder, path);
    }

    /// <summary>Evicts the oldest delta. Downloads in progress continue on their open handles.</summary>
    private void Forget()
    {
        var made = _newest.Last!.Value.Made;
        _newest.RemoveLast();
        _ = made.ContinueWith(
            static done => done.Result?.Dispose(),
            CancellationToken.None,
            TaskContinuationOptions.OnlyOnRanToCompletion,
            TaskScheduler.Default
        );
    }

    [LoggerMessage(
        LogLevel.Debug,
        "The delta from weights {From} to {To} is {Bytes} bytes; the full weights are {Whole} bytes."
    )]
    private partial void LogCreated(ArtifactId from, ArtifactId to, long bytes, long whole);

    [LoggerMessage(
        LogLevel.Warning,
        "The delta from weights {From} to {To} could not be computed; devices get the full weights."
    )]
    private partial void LogCreateFailed(Exception error, ArtifactId from, ArtifactId to);
}
