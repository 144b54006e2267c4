using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Federated;
using OrleansMl.Gateway.Datasets;
using OrleansMl.Gateway.Operations;
using OrleansMl.Updates.Codecs;

namespace OrleansMl.Gateway.Federated;

/// <summary>
/// What turns a job's former weights into a round's, for devices that still have them. Each is made once, when the first device asks, and
/// stands on this gateway's disk until newer ones take its place. Thread-safe.
/// </summary>
internal sealed partial class WeightsDeltas(
    ILocalArtifacts artifacts,
    Spool spool,
    ILogger<WeightsDeltas> logger
) : IDisposable
{
    // A difference that saves less isn't worth the device's work.
    private const double MostOfWhole = 0.9;

    // Some jobs, each with devices that missed a round or two.
    private const int Kept = 16;

    private readonly Lock _gate = new();
    private readonly LinkedList<(ArtifactId From, ArtifactId To, Task<DeltaFile?> Made)> _newest =
        new();

    // One at a time: they share the machine with all that is served.
    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>The difference between weights that a device has and those of its round; null when it needs the whole: the former are unknown or too old, or little would be saved.</summary>
    /// <param name="round">The round.</param>
    /// <param name="from">The SHA-256 of what the device has, as it said it.</param>
    /// <param name="cancellationToken">Ends the wait, not the work: others may wait for it.</param>
    /// <exception cref="RequestException">That is none.</exception>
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
        // Of nothing but the job's own weights: a difference tells both sides.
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
            var made = Task.Run(() => MakeAsync(from, to));
            _newest.AddFirst((from, to, made));
            if (_newest.Count > Kept)
                Forget();
            return made;
        }
    }

    private async Task<DeltaFile?> MakeAsync(ArtifactId from, ArtifactId to)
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
            // Seconds for a large model: never on the pool.
            var delta = await Task.Factory.StartNew(
                () => Write(before.Path, after.Path, into),
                CancellationToken.None,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
            LogMade(from, to, delta.Bytes, bytes);
            if (delta.Bytes <= MostOfWhole * bytes)
                return delta;
        }
        catch (Exception error)
        {
            // The whole weights are always right.
            LogNotMade(error, from, to);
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

    /// <summary>Deletes the oldest. Devices that are reading it go on: it is open.</summary>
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
    private partial void LogMade(ArtifactId from, ArtifactId to, long bytes, long whole);

    [LoggerMessage(
        LogLevel.Warning,
        "The delta from weights {From} to {To} could not be computed; devices get the full weights."
    )]
    private partial void LogNotMade(Exception error, ArtifactId from, ArtifactId to);
}
