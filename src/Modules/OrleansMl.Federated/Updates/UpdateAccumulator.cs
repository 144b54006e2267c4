using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Rounds;

namespace OrleansMl.Federated.Updates;

/// <summary>Tracks the updates that this activation has summed and reconciles the sum with the ledger. Used only by the leaf's grain.</summary>
internal sealed partial class UpdateAccumulator(
    RoundForm form,
    int leaf,
    IUpdateLedger ledger,
    RoundFiles files,
    FoldingService threads,
    ILogger logger
) : IDisposable
{
    /// <summary>Maximum number of updates open at once; the rest wait.</summary>
    private const int MaxOpen = 32;

    private readonly SemaphoreSlim _opening = new(MaxOpen);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Dictionary<(int BaseRound, long Device, ArtifactId Content), Task> _folds = [];
    private LeafSum? _sum;
    private Task _reading = Task.CompletedTask;

    /// <summary>The number of known accepted updates.</summary>
    public int Count => _folds.Count;

    /// <summary>Adds an update that is in the ledger. Duplicates are ignored.</summary>
    public void Add(UpdateEntry update)
    {
        var key = KeyOf(update);
        if (!_folds.ContainsKey(key))
            _folds.Add(key, form.OneByOne ? Task.CompletedTask : FoldAsync(update));
    }

    public bool Has(UpdateEntry update) => _folds.ContainsKey(KeyOf(update));

    /// <summary>Adds ledger updates unknown to this activation, after a failover or a lost ledger response. Failures are left to <see cref="SumAsync"/>.</summary>
    public Task CatchUpAsync()
    {
        if (_reading.IsCompleted)
            _reading = ReadAsync();
        return _reading;

        async Task ReadAsync()
        {
            try
            {
                await TakeAllAsync(_stopping.Token);
            }
            catch (OperationCanceledException) when (_stopping.IsCancellationRequested) { }
            catch (Exception error)
            {
                LogCatchUpFailed(logger, error, form.Plan.Job, form.Plan.Round, leaf);
            }
        }
    }

    /// <summary>Returns the sum of exactly these updates. Called after the ledger is fenced.</summary>
    /// <param name="rows">All of the leaf's rows; at least one.</param>
    public async Task<LeafSum> SumAsync(
        IReadOnlyCollection<UpdateEntry> rows,
        CancellationToken cancellationToken
    )
    {
        await _reading;
        await SettleAsync();
        // Start over if an addition failed, or an update was withdrawn or never persisted, since none can be subtracted.
        var counting = rows.Select(KeyOf).ToHashSet();
        if (_sum is { Broken: true } || !_folds.Keys.All(counting.Contains))
            Reset();
        foreach (var (key, fold) in _folds.Where(f => !f.Value.IsCompletedSuccessfully).ToList())
            _folds.Remove(key);
        if (!rows.All(Has))
        {
            await TakeAllAsync(cancellationToken);
            await Task.WhenAll(_folds.Values);
        }
        if (_folds.Count != rows.Count)
            throw new InvalidOperationException(
                $"In round {form.Plan.Round} of job '{form.Plan.Job}', aggregator {leaf} summed {_folds.Count} updates, but the database lists {rows.Count} accepted updates."
            );
        return _sum!;
    }

    /// <summary>Releases the memory after additions in progress finish.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _sum?.Dispose();
        _sum = null;
    }

    // A device that withdraws its update and rejoins may send another.
    private static (int, long, ArtifactId) KeyOf(UpdateEntry update) =>
        (update.BaseRound, update.Device, update.Content);

    private async Task TakeAllAsync(CancellationToken cancellationToken)
    {
        await foreach (
            var row in ledger.ReadAsync(
                form.Plan.Job,
                form.Plan.Round,
                leaf,
                withData: !form.OneByOne,
                cancellationToken
            )
        )
            Add(row);
    }

    private async Task FoldAsync(UpdateEntry update)
    {
        var sum = _sum ??= new LeafSum(form, threads);
        await _opening.WaitAsync(_stopping.Token);
        try
        {
            using var held = await files.OpenAsync(form, update, _stopping.Token);
            await sum.AddAsync(held, update.Facts);
        }
        catch (Exception error) when (!_stopping.IsCancellationRequested)
        {
            LogFoldFailed(logger, error, update.Device, form.Plan.Job, form.Plan.Round, leaf);
            throw;
        }
        finally
        {
            _opening.Release();
        }
    }

    /// <summary>Waits for all additions, ignoring failures.</summary>
    private Task SettleAsync() =>
        Task.WhenAll(
            _folds.Values.Select(static async fold =>
                await fold.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing)
            )
        );

    private void Reset()
    {
        _folds.Clear();
        _sum?.Dispose();
        _sum = null;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "In round {Round} of job '{Job}', aggregator {Leaf} could not add the update of device {Device} to its sum; will retry when the round closes."
    )]
    private static partial void LogFoldFailed(
        ILogger logger,
        Exception error,
        long device,
        string job,
        int round,
        int leaf
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "In round {Round} of job '{Job}', aggregator {Leaf} could not read its accepted updates from the database; will retry when the round closes."
    )]
    private static partial void LogCatchUpFailed(
        ILogger logger,
        Exception error,
        string job,
        int round,
        int leaf
    );
}
