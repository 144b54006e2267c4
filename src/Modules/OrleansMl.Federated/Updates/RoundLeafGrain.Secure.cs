using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Devices;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Updates;

/// <summary>Runs the steps of secure aggregation, in which the leaf learns only the sum of its devices' updates.</summary>
internal sealed partial class RoundLeafGrain
{
    private static readonly TimeSpan StepPeriod = TimeSpan.FromSeconds(1);

    private SecureLeaf? _steps;
    private IGrainTimer? _stepTimer;
    private int _reportedUpdates;
    private int _reportedSteps;

    public async Task<UpdateResponse> StepAsync(
        int step,
        long device,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    )
    {
        if (await forms.FindAsync(_job, _round, cancellationToken) is not { } form)
            return RoundClosedResponse();

        var response = RoundClosedResponse();
        await WriteAsync(async () =>
            response = await Steps(form)
                .TakeAsync((SecureStep)step, device, message, cancellationToken)
        );
        return response;
    }

    public async Task<byte[]?> WaitStepAsync(
        int step,
        long device,
        CancellationToken cancellationToken
    )
    {
        if (await forms.FindAsync(_job, _round, cancellationToken) is not { } form)
            throw new ConflictException(RoundClosedResponse().Error!);

        try
        {
            return await Steps(form)
                .WaitForStepInputAsync((SecureStep)step, device, cancellationToken);
        }
        catch (Exception error)
            when (error is not (ConflictException or OperationCanceledException))
        {
            LogStepsUnread(logger, error, _job, _round, _leaf);
            throw new UnavailableException(
                $"The secure aggregation state of round {_round} of '{_job}' is temporarily unavailable; try again.",
                error
            );
        }
    }

    public async Task ContinueAsync()
    {
        if (await forms.FindAsync(_job, _round, CancellationToken.None) is not { } form)
            return;

        var steps = Steps(form);
        await steps.AdvanceAsync();
        if (steps.Over.IsCompleted)
            await Job.ThroughAsync(_round, _leaf);
    }

    private SecureLeaf Steps(RoundForm form)
    {
        if (_steps is not null)
            return _steps;

        _steps = new SecureLeaf(
            form,
            _leaf,
            messages,
            ledger,
            threads,
            options.Value.DeviceAuthority.Length == 0
                ? null
                : new CertifiedProofs(Convert.FromHexString(options.Value.DeviceAuthority)),
            polls,
            time,
            logger
        );

        // The job's calls keep the leaf active while the round is open. A cancelled round's steps never end.
        _stepTimer = this.RegisterGrainTimer(
            AdvanceStepsAsync,
            new GrainTimerCreationOptions(StepPeriod, StepPeriod) { Interleave = true }
        );

        _ = ReportCompletionAsync(_steps);
        // The message that completed the current step may have reached an activation that failed before advancing.
        _ = _steps.AdvanceAsync();
        return _steps;
    }

    /// <summary>Ends timed-out steps and reports progress to the job.</summary>
    private async Task AdvanceStepsAsync(CancellationToken cancellationToken)
    {
        await _steps!.AdvanceAsync();
        if (_steps.Updates > _reportedUpdates)
        {
            _reportedUpdates = _steps.Updates;
            await Job.CountAsync(_round, _leaf, _reportedUpdates);
        }

        var devices = _steps.Devices;
        if (devices.Values.Sum() > _reportedSteps)
        {
            _reportedSteps = devices.Values.Sum();
            await Job.CountDevicesAsync(
                _round,
                RoundDeviceReports.Leaf(_leaf),
                new DeviceCounts { Steps = devices }
            );
        }

        if (_steps.Over.IsCompleted)
            _stepTimer?.Dispose();
    }

    /// <summary>
    /// Notifies the job as soon as all steps are complete. If the call is lost, the job polls with
    /// <see cref="ContinueAsync"/>.
    /// </summary>
    private async Task ReportCompletionAsync(SecureLeaf steps)
    {
        await steps.Over;
        await Job.ThroughAsync(_round, _leaf);
    }

    private async Task<UpdateResponse> AcceptMaskedAsync(
        RoundForm form,
        UpdateEntry update,
        CancellationToken cancellationToken
    )
    {
        var steps = Steps(form);
        UpdateResponse? rejection = null;
        await WriteAsync(async () => rejection = await steps.CheckUpdateAsync(update.Device));
        if (rejection is not null)
            return rejection;

        var response = await WriteAsync(
            update,
            form.Plan.Durability is UpdateDurability.Each,
            cancellationToken
        );
        if (response is LedgerResult.Added or LedgerResult.Repeated)
            await steps.RecordUpdateAsync(update.Device);
        return ToResponse(update, response);
    }

    /// <summary>Returns the unmasked sum, or a failed result that explains why it could not be unmasked.</summary>
    private async Task<LeafResult> UnmaskAsync(RoundForm form)
    {
        var (plan, failure) = await Steps(form).UnmaskAsync();
        if (plan is null)
            return Failed(failure!);

        var sum = await MaskedSum.OfAsync(
            form,
            ledger.ReadAsync(_job, _round, _leaf, withData: true, CancellationToken.None),
            files,
            threads
        );
        await sum.UnmaskAsync(plan);

        var updates = plan.Survivors.Count;
        if (ValidateSum(form, updates, sum.Weight) is { } fault)
            return Failed(fault);

        return new LeafResult
        {
            Leaf = _leaf,
            Updates = updates,
            Sum = await StoreAsync(form, sum.WriteAsync),
            Scalars = LeafTotals.OfWeight(sum.Weight),
            Steps = Steps(form).Devices,
        };
    }

    /// <summary>Describes why the sum cannot consist of valid updates, or returns null if it is plausible.</summary>
    private static string? ValidateSum(RoundForm form, int updates, long weight)
    {
        var plan = form.Plan.Plan;
        var maxWeight = SharedNoise.MaxWeight(plan);
        var quantizer = RingQuantizer.Of(plan.Secure!);
        var noise =
            SharedNoise.Levels(plan.Privacy, quantizer, MaskedSum.ElementsOf(form) - 1)
            * Math.Sqrt(updates);

        if (quantizer.LargestWeight(updates, noise) < maxWeight)
            return $"{updates} updates were received, and their sum could overflow the {quantizer.RingBits}-bit integers used for secure aggregation. Use a smaller cohort, or set secure.ring_bits: 64.";
        if (weight < updates || weight > updates * maxWeight)
            return $"the {updates} updates report {weight} training examples in total, but that number must be between {updates} and {updates * maxWeight}. At least one device sent an invalid masked update.";
        return null;
    }

    private LeafResult Failed(string failure) =>
        new()
        {
            Leaf = _leaf,
            Updates = 0,
            Failure = failure,
            Steps = _steps?.Devices ?? new Dictionary<string, int>(),
        };

    private UpdateResponse RoundClosedResponse() =>
        UpdateCheck.Reject(UpdateRefusals.RoundClosed, $"Round {_round} of '{_job}' has ended.");

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The secure aggregation state of aggregator {Leaf} in round {Round} of job '{Job}' could not be read; devices are instructed to retry."
    )]
    private static partial void LogStepsUnread(
        ILogger logger,
        Exception error,
        string job,
        int round,
        int leaf
    );
}
