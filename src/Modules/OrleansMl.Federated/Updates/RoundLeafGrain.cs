using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Rounds;
using OrleansMl.Services.Operations;

namespace OrleansMl.Federated.Updates;

/// <summary>Receives and sums one partition of a round's updates.</summary>
/// <remarks>
/// The ledger is the source of truth; the in-memory sum is rebuilt from it after a silo failure. Duplicate activations
/// are safe: the ledger counts each update once, and the activation that seals checks its sum against the ledger.
/// </remarks>
[GrainType("round-leaf")]
internal sealed partial class RoundLeafGrain(
    IUpdateLedger ledger,
    ISecureMessages messages,
    IArtifactReferences references,
    RoundForms forms,
    RoundFiles files,
    FoldingService threads,
    IOptions<FederatedOptions> options,
    LongPoll polls,
    TimeProvider time,
    ILogger<RoundLeafGrain> logger
) : Grain, IRoundLeafGrain, IDisposable
{
    private static readonly TimeSpan CountPeriod = TimeSpan.FromMilliseconds(100);

    // Repeated reports reactivate a job whose silo failed, sooner than its one-minute reminder would.
    private static readonly TimeSpan RepeatPeriod = TimeSpan.FromSeconds(3);

    /// <summary>Updates held until the leaf is sealed, with <see cref="UpdateDurability.Memory"/>.</summary>
    private readonly Dictionary<(int BaseRound, long Device), UpdateEntry> _unwritten = [];
    private string _job = "";
    private int _round;
    private int _leaf;
    private UpdateAccumulator? _accumulator;
    private IGrainTimer? _countTimer;
    private IGrainTimer? _repeatTimer;
    private long _countedAt;
    private bool _closing;
    private Task _sealing = Task.CompletedTask;
    private LeafResult? _result;

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        (_job, _round, _leaf) = RoundLeaves.Parse(this.GetPrimaryKeyString());
        return Task.CompletedTask;
    }

    public override Task OnDeactivateAsync(
        DeactivationReason reason,
        CancellationToken cancellationToken
    ) => _sealing;

    public void Dispose()
    {
        _accumulator?.Dispose();
        _steps?.Dispose();
    }

    public async Task<UpdateResponse> AcceptAsync(
        UpdateEntry update,
        CancellationToken cancellationToken
    )
    {
        var form = await forms.FindAsync(_job, _round, cancellationToken);

        // Fence a closed round first: retries are still acknowledged, new updates are rejected.
        if (form is null)
            await WriteAsync(() => ledger.FenceAsync(_job, _round, _leaf, cancellationToken));
        if (form?.Plan.Plan.Secure is not null)
            return await AcceptMaskedAsync(form, update, cancellationToken);

        var response =
            form?.Plan.Durability is UpdateDurability.Memory
                ? BufferInMemory(update)
                : await WriteAsync(
                    update,
                    form?.Plan.Durability is UpdateDurability.Each,
                    cancellationToken
                );

        // A leaf that is being sealed reads the ledger itself.
        if (form is not null && !_closing)
            AddToSum(form, update, response);
        return ToResponse(update, response);
    }

    private UpdateResponse ToResponse(UpdateEntry update, LedgerResult response) =>
        response switch
        {
            LedgerResult.Added or LedgerResult.Repeated => new UpdateResponse
            {
                Round = update.Round,
            },
            LedgerResult.OtherContent => new UpdateResponse
            {
                Refusal = UpdateRefusals.Duplicate,
                Error =
                    $"Device {update.Device} already sent a different update for round {update.BaseRound} of '{_job}'; only the first update is used.",
            },
            _ => new UpdateResponse
            {
                Refusal = UpdateRefusals.RoundClosed,
                Error = $"Round {_round} of '{_job}' has ended.",
            },
        };

    public Task SealAsync(CancellationToken cancellationToken)
    {
        if (_sealing.IsCompleted)
            _sealing = SealAndReportAsync();
        return Task.CompletedTask;
    }

    private IFederatedRounds Job => GrainFactory.GetGrain<IFederatedRounds>(_job);

    /// <summary>Returns the leaf's running sum. On first use, starts adding the updates that earlier activations accepted.</summary>
    private UpdateAccumulator GetOrCreateAccumulator(RoundForm form)
    {
        if (_accumulator is not null)
            return _accumulator;

        _accumulator = new UpdateAccumulator(form, _leaf, ledger, files, threads, logger);
        _ = CatchUpAsync(form);
        return _accumulator;
    }

    private async Task CatchUpAsync(RoundForm form)
    {
        var accumulator = GetOrCreateAccumulator(form);
        var known = accumulator.Count;
        await accumulator.CatchUpAsync();
        if (accumulator.Count > known)
            ReportCount(form, accumulator.Count);
    }

    private void AddToSum(RoundForm form, UpdateEntry update, LedgerResult response)
    {
        var accumulator = GetOrCreateAccumulator(form);
        if (response is LedgerResult.Added)
        {
            accumulator.Add(update);
            ReportCount(form, accumulator.Count);
        }
        else if (response is LedgerResult.Repeated && !accumulator.Has(update))
            // The update was written by a failed activation, or by a call whose response was lost.
            _ = CatchUpAsync(form);
    }

    private LedgerResult BufferInMemory(UpdateEntry update)
    {
        if (_unwritten.TryGetValue((update.BaseRound, update.Device), out var first))
            return first.Content == update.Content
                ? LedgerResult.Repeated
                : LedgerResult.OtherContent;
        if (_closing)
            return LedgerResult.Closed;

        _unwritten.Add((update.BaseRound, update.Device), update);
        return LedgerResult.Added;
    }

    private async Task<LedgerResult> WriteAsync(
        UpdateEntry update,
        bool alone,
        CancellationToken cancellationToken
    )
    {
        var response = LedgerResult.Closed;
        await WriteAsync(async () =>
            response = await ledger.AddAsync(update, alone, cancellationToken)
        );
        return response;
    }

    /// <summary>Runs a database write with a timeout, so that the leaf waits no longer than the device does.</summary>
    private async Task WriteAsync(Func<Task> write)
    {
        var timeout = options.Value.CommitTimeout;
        try
        {
            await write().WaitAsync(timeout, time);
        }
        catch (Exception error)
            when (error
                    is not (
                        OperationCanceledException
                        or OverloadedException
                        or UnavailableException
                    )
            )
        {
            LogWriteFailed(logger, error, _job, _round, _leaf);
            throw new UnavailableException(
                $"The update for round {_round} of '{_job}' could not be stored; send it again.",
                error
            );
        }
    }

    /// <summary>
    /// Reports the update count to the job: immediately once this leaf has reached its target, otherwise at most ten
    /// times a second. The report is repeated while the round is open.
    /// </summary>
    private void ReportCount(RoundForm form, int count)
    {
        _repeatTimer ??= this.RegisterGrainTimer(
            () =>
            {
                if (_closing || time.GetUtcNow() > form.Plan.Deadline)
                    _repeatTimer?.Dispose();
                else
                    ReportCountNow();
                return Task.CompletedTask;
            },
            new GrainTimerCreationOptions(RepeatPeriod, RepeatPeriod) { Interleave = true }
        );

        var leafTarget = (form.Plan.Size + form.Plan.Leaves - 1) / form.Plan.Leaves;
        if (count >= leafTarget || time.GetElapsedTime(_countedAt) >= CountPeriod)
            ReportCountNow();
        else
            _countTimer ??= this.RegisterGrainTimer(
                () =>
                {
                    ReportCountNow();
                    return Task.CompletedTask;
                },
                new GrainTimerCreationOptions(CountPeriod, Timeout.InfiniteTimeSpan)
                {
                    Interleave = true,
                }
            );
    }

    private void ReportCountNow()
    {
        _countTimer?.Dispose();
        _countTimer = null;
        _countedAt = time.GetTimestamp();
        _ = Job.CountAsync(_round, _leaf, _accumulator?.Count ?? 0);
    }

    private async Task SealAndReportAsync()
    {
        try
        {
            _result ??= await FindResultAsync() ?? await CloseAsync();
            if (_result is not null)
                await Job.SealedAsync(_round, _result, CancellationToken.None);
        }
        catch (Exception error)
        {
            // The job retries the seal request.
            LogSealFailed(logger, error, _job, _round, _leaf);
            await Job.ReportWaitingAsync(_round, error.Message);
        }
    }

    private async Task<LeafResult?> FindResultAsync() =>
        (await ledger.FindSealedAsync(_job, _round, CancellationToken.None)).FirstOrDefault(leaf =>
            leaf.Leaf == _leaf
        );

    /// <summary>Fences the leaf and computes its result. Returns null if the round has already ended.</summary>
    private async Task<LeafResult?> CloseAsync()
    {
        if (await forms.FindAsync(_job, _round, CancellationToken.None) is not { } form)
            return null;

        _closing = true;
        // Write concurrently, so that the updates are batched into shared transactions.
        await Task.WhenAll(
            _unwritten.Values.Select(update =>
                ledger.AddAsync(update, alone: false, CancellationToken.None)
            )
        );
        await ledger.FenceAsync(_job, _round, _leaf, CancellationToken.None);

        var result = form.Plan.Plan.Secure is null ? await SumAsync(form) : await UnmaskAsync(form);
        await ledger.SealAsync(_job, _round, result, CancellationToken.None);

        _accumulator?.Dispose();
        _accumulator = null;
        return result;
    }

    private async Task<LeafResult> SumAsync(RoundForm form)
    {
        List<UpdateEntry> rows = [];
        await foreach (
            var row in ledger.ReadAsync(
                _job,
                _round,
                _leaf,
                withData: false,
                CancellationToken.None
            )
        )
            rows.Add(row);

        ArtifactId? sumId = null;
        if (rows.Count > 0 && !form.OneByOne)
        {
            var sum = await GetOrCreateAccumulator(form).SumAsync(rows, CancellationToken.None);
            sumId = await StoreAsync(form, sum.WriteAsync);
        }

        return new LeafResult
        {
            Leaf = _leaf,
            Updates = rows.Count,
            Sum = sumId,
            Scalars = LeafTotals.Sum(rows, form.Brief.Spec.Work.MaxExamples, form.Plan.ClipNorm),
        };
    }

    /// <summary>Stores a sum as an artifact that the round references.</summary>
    private async Task<ArtifactId> StoreAsync(RoundForm form, Func<Stream, Task> write)
    {
        await using var stream = RoundFiles.Spool(
            form.Strategy.Sums * form.Layout.Elements * sizeof(long)
        );
        await write(stream);

        var stored = await files.PutAsync(stream, CancellationToken.None);
        await references.AddAsync(
            RoundFiles.Owner(_job, _round),
            [stored.Id],
            CancellationToken.None
        );
        return stored.Id;
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "In round {Round} of job '{Job}', aggregator {Leaf} could not store an update; the device is instructed to resend it."
    )]
    private static partial void LogWriteFailed(
        ILogger logger,
        Exception error,
        string job,
        int round,
        int leaf
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "In round {Round} of job '{Job}', aggregator {Leaf} could not be closed; the job will retry."
    )]
    private static partial void LogSealFailed(
        ILogger logger,
        Exception error,
        string job,
        int round,
        int leaf
    );
}
