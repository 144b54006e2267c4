using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Federated;
using OrleansMl.Services.Federated;
using OrleansMl.Services.Federated.Devices;
using OrleansMl.Services.Federated.Rounds;
using OrleansMl.Services.Federated.Updates;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Federated.Leaves;

/// <summary>
/// Takes a part of a round's updates. It has no state of its own: what counts stands in the ledger, and the sum in memory is made
/// of it again when a silo died. Two activations at once do no harm either: both write into the ledger, which counts each update
/// once, and whichever seals compares its sum's updates with the ledger's.
/// </summary>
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

    // A job that died with its silo has nobody else who calls it, but for its reminder once a minute.
    private static readonly TimeSpan RepeatPeriod = TimeSpan.FromSeconds(3);

    /// <summary>With <see cref="UpdateDurability.Memory"/>: what is written when the leaf is sealed.</summary>
    private readonly Dictionary<(int BaseRound, long Device), UpdateEntry> _unwritten = [];
    private string _job = "";
    private int _round;
    private int _leaf;
    private UpdateTally? _tally;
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
        _tally?.Dispose();
        _steps?.Dispose();
    }

    public async Task<UpdateAnswer> AcceptAsync(
        UpdateEntry update,
        CancellationToken cancellationToken
    )
    {
        var form = await forms.FindAsync(_job, _round, cancellationToken);
        // A round that is over still knows whom it answered before; nothing new may come in by the question.
        if (form is null)
            await WriteAsync(() => ledger.FenceAsync(_job, _round, _leaf, cancellationToken));
        if (form?.Plan.Plan.Secure is not null)
            return await AcceptMaskedAsync(form, update, cancellationToken);
        var answer =
            form?.Plan.Durability is UpdateDurability.Memory
                ? Remember(update)
                : await WriteAsync(
                    update,
                    form?.Plan.Durability is UpdateDurability.Each,
                    cancellationToken
                );
        // A leaf that is being sealed reads the ledger itself.
        if (form is not null && !_closing)
            Fold(form, update, answer);
        return Answer(update, answer);
    }

    private UpdateAnswer Answer(UpdateEntry update, LedgerAnswer answer) =>
        answer switch
        {
            LedgerAnswer.Added or LedgerAnswer.Repeated => new UpdateAnswer
            {
                Round = update.Round,
            },
            LedgerAnswer.OtherContent => new UpdateAnswer
            {
                Refusal = UpdateRefusals.Duplicate,
                Error =
                    $"Device {update.Device} already sent a different update for round {update.BaseRound} of '{_job}'; only the first update is used.",
            },
            _ => new UpdateAnswer
            {
                Refusal = UpdateRefusals.RoundClosed,
                Error = $"Round {_round} of '{_job}' has ended.",
            },
        };

    public Task SealAsync(CancellationToken cancellationToken)
    {
        if (_sealing.IsCompleted)
            _sealing = SealAndTellAsync();
        return Task.CompletedTask;
    }

    private IFederatedRounds Job => GrainFactory.GetGrain<IFederatedRounds>(_job);

    /// <summary>The leaf's sum, begun with what an earlier activation took.</summary>
    private UpdateTally Tally(RoundForm form)
    {
        if (_tally is not null)
            return _tally;
        _tally = new UpdateTally(form, _leaf, ledger, files, threads, logger);
        _ = CatchUpAsync(form);
        return _tally;
    }

    private async Task CatchUpAsync(RoundForm form)
    {
        var tally = Tally(form);
        var known = tally.Count;
        await tally.CatchUpAsync();
        if (tally.Count > known)
            Tell(form, tally.Count);
    }

    private void Fold(RoundForm form, UpdateEntry update, LedgerAnswer answer)
    {
        var tally = Tally(form);
        if (answer is LedgerAnswer.Added)
        {
            tally.Add(update);
            Tell(form, tally.Count);
        }
        else if (answer is LedgerAnswer.Repeated && !tally.Has(update))
            // Written by an activation that died, or by a call whose answer was lost.
            _ = CatchUpAsync(form);
    }

    private LedgerAnswer Remember(UpdateEntry update)
    {
        if (_unwritten.TryGetValue((update.BaseRound, update.Device), out var first))
            return first.Content == update.Content
                ? LedgerAnswer.Repeated
                : LedgerAnswer.OtherContent;
        if (_closing)
            return LedgerAnswer.Closed;
        _unwritten.Add((update.BaseRound, update.Device), update);
        return LedgerAnswer.Added;
    }

    private async Task<LedgerAnswer> WriteAsync(
        UpdateEntry update,
        bool alone,
        CancellationToken cancellationToken
    )
    {
        var answer = LedgerAnswer.Closed;
        await WriteAsync(async () =>
            answer = await ledger.AddAsync(update, alone, cancellationToken)
        );
        return answer;
    }

    /// <summary>Waits for the database no longer than a device does.</summary>
    private async Task WriteAsync(Func<Task> write)
    {
        var patience = options.Value.CommitPatience;
        try
        {
            await write().WaitAsync(patience, time);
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

    /// <summary>Tells the job how many there are: at once when this leaf has its share of the round, else ten times a second; and again while the round is open.</summary>
    private void Tell(RoundForm form, int count)
    {
        _repeatTimer ??= this.RegisterGrainTimer(
            () =>
            {
                if (_closing || time.GetUtcNow() > form.Plan.Deadline)
                    _repeatTimer?.Dispose();
                else
                    TellNow();
                return Task.CompletedTask;
            },
            new GrainTimerCreationOptions(RepeatPeriod, RepeatPeriod) { Interleave = true }
        );
        var share = (form.Plan.Size + form.Plan.Leaves - 1) / form.Plan.Leaves;
        if (count >= share || time.GetElapsedTime(_countedAt) >= CountPeriod)
            TellNow();
        else
            _countTimer ??= this.RegisterGrainTimer(
                () =>
                {
                    TellNow();
                    return Task.CompletedTask;
                },
                new GrainTimerCreationOptions(CountPeriod, Timeout.InfiniteTimeSpan)
                {
                    Interleave = true,
                }
            );
    }

    private void TellNow()
    {
        _countTimer?.Dispose();
        _countTimer = null;
        _countedAt = time.GetTimestamp();
        _ = Job.CountAsync(_round, _leaf, _tally?.Count ?? 0);
    }

    private async Task SealAndTellAsync()
    {
        try
        {
            _result ??= await FindResultAsync() ?? await CloseAsync();
            if (_result is not null)
                await Job.SealedAsync(_round, _result, CancellationToken.None);
        }
        catch (Exception error)
        {
            // The job asks again.
            LogSealFailed(logger, error, _job, _round, _leaf);
            await Job.HeldUpAsync(_round, error.Message);
        }
    }

    private async Task<LeafResult?> FindResultAsync() =>
        (await ledger.FindSealedAsync(_job, _round, CancellationToken.None)).FirstOrDefault(leaf =>
            leaf.Leaf == _leaf
        );

    /// <summary>Fences the leaf and makes its result; null when the round is over.</summary>
    private async Task<LeafResult?> CloseAsync()
    {
        if (await forms.FindAsync(_job, _round, CancellationToken.None) is not { } form)
            return null;
        _closing = true;
        // Together, so that they share transactions.
        await Task.WhenAll(
            _unwritten.Values.Select(update =>
                ledger.AddAsync(update, alone: false, CancellationToken.None)
            )
        );
        await ledger.FenceAsync(_job, _round, _leaf, CancellationToken.None);
        var result = form.Plan.Plan.Secure is null ? await SumAsync(form) : await UnmaskAsync(form);
        await ledger.SealAsync(_job, _round, result, CancellationToken.None);
        _tally?.Dispose();
        _tally = null;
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
        return new LeafResult
        {
            Leaf = _leaf,
            Updates = rows.Count,
            Sum =
                rows.Count == 0 || form.OneByOne
                    ? null
                    : await StoreAsync(
                        form,
                        (await Tally(form).SumAsync(rows, CancellationToken.None)).WriteAsync
                    ),
            Scalars = LeafFacts.Sum(rows, form.Brief.Spec.Work.MaxExamples, form.Plan.ClipNorm),
        };
    }

    /// <summary>Puts a sum into the store.</summary>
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
        Message = "An update for '{Job}' round {Round} leaf {Leaf} could not be stored; the device is instructed to resend it."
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
        Message = "Leaf {Leaf} of '{Job}' round {Round} could not be sealed; the job will retry."
    )]
    private static partial void LogSealFailed(
        ILogger logger,
        Exception error,
        string job,
        int round,
        int leaf
    );
}
