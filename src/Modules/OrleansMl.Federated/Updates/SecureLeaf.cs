using Microsoft.Extensions.Logging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Federated.Core;
using OrleansMl.Services.Operations;
using OrleansMl.Updates.Secure;

namespace OrleansMl.Federated.Updates;

/// <summary>
/// Coordinates secure aggregation for a leaf's devices. Messages are persisted before they are acknowledged, and a step's close before its
/// results are revealed. A successor or duplicate activation therefore derives the same sets, and no device is ever asked for both of another
/// device's secrets. Used only by the leaf's grain.
/// </summary>
internal sealed partial class SecureLeaf : IDisposable
{
    private readonly RoundForm _form;
    private readonly int _leaf;
    private readonly ISecureMessages _messages;
    private readonly IUpdateLedger _ledger;
    private readonly FoldingService _threads;
    private readonly IDeviceProofs? _proofs;
    private readonly LongPoll _polls;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly SecureGroup _group;
    private readonly TaskCompletionSource _over = NewSignal();
    private TaskCompletionSource _moved = NewSignal();
    private Task<SecureServer>? _loading;
    private Task _advancing = Task.CompletedTask;
    private long _since;
    private StragglerWait? _stragglers;
    private string? _failure;

    /// <summary>Starts the protocol, or resumes it from the stored messages.</summary>
    /// <param name="messages">Stores device messages.</param>
    /// <param name="ledger">Stores device updates.</param>
    /// <param name="threads">Used to restore large groups.</param>
    /// <param name="proofs">Verifies signatures in active mode. If null, only devices verify them.</param>
    /// <param name="polls">Long polling for devices that wait for a step.</param>
    public SecureLeaf(
        RoundForm form,
        int leaf,
        ISecureMessages messages,
        IUpdateLedger ledger,
        FoldingService threads,
        IDeviceProofs? proofs,
        LongPoll polls,
        TimeProvider time,
        ILogger logger
    )
    {
        _form = form;
        _leaf = leaf;
        _messages = messages;
        _ledger = ledger;
        _threads = threads;
        _proofs = proofs;
        _polls = polls;
        _time = time;
        _logger = logger;
        _group = SecureGroup.Of(
            form.Plan.Plan.Secure!,
            RoundLeaves.Key(form.Plan.Job, form.Plan.Round, leaf),
            form.Plan.Target
        );
    }

    /// <summary>Completes when no step remains open, on success or failure.</summary>
    public Task Over => _over.Task;

    /// <summary>Masked updates so far.</summary>
    public int Updates =>
        _loading is { IsCompletedSuccessfully: true } loaded
            ? loaded.Result.Count(SecureStep.Update)
            : 0;

    /// <summary>The number of devices that have reached each step, keyed by <see cref="RoundSteps"/>.</summary>
    public IReadOnlyDictionary<string, int> Devices =>
        _loading is { IsCompletedSuccessfully: true } loaded
            ? _group.Steps.ToDictionary(
                static step => step.ToString().ToLowerInvariant(),
                loaded.Result.Count
            )
            : new Dictionary<string, int>();

    /// <summary>Submits a device's message for a step.</summary>
    /// <returns>Whether the message was accepted, in which case it is durable.</returns>
    public async Task<UpdateResponse> TakeAsync(
        SecureStep step,
        long device,
        ReadOnlyMemory<byte> content,
        CancellationToken cancellationToken
    )
    {
        var server = await LoadAsync();
        StepOutcome outcome;
        try
        {
            outcome = server.Judge(step, device, content);
        }
        catch (InvalidDataException error)
        {
            return UpdateCheck.Reject(UpdateRefusals.Format, error.Message);
        }
        if (outcome is StepOutcome.Accepted)
        {
            outcome = await _messages.AddAsync(
                new SecureMessage
                {
                    Job = _form.Plan.Job,
                    Round = _form.Plan.Round,
                    Leaf = _leaf,
                    Step = (int)step,
                    Device = device,
                    Content = content,
                },
                cancellationToken
            ) switch
            {
                LedgerResult.Added or LedgerResult.Repeated => StepOutcome.Accepted,
                LedgerResult.OtherContent => StepOutcome.OtherContent,
                _ => StepOutcome.Closed,
            };
            if (outcome is StepOutcome.Accepted)
                server.Apply(step, device, content);
            _ = AdvanceAsync();
        }
        return CreateResponse(step, device, outcome);
    }

    /// <summary>Checks whether a device may send its masked update now. Only devices that the others masked with can be unmasked.</summary>
    /// <returns>Null if allowed; the ledger then detects duplicates.</returns>
    public async Task<UpdateResponse?> CheckUpdateAsync(long device)
    {
        var outcome = (await LoadAsync()).Judge(SecureStep.Update, device, default);
        return outcome is StepOutcome.Accepted or StepOutcome.Repeated
            ? null
            : CreateResponse(SecureStep.Update, device, outcome);
    }

    /// <summary>Records an update that is in the ledger.</summary>
    public async Task RecordUpdateAsync(long device)
    {
        (await LoadAsync()).Apply(SecureStep.Update, device, default);
        _ = AdvanceAsync();
    }

    /// <summary>Waits for a device's input to a step. Returns null if the previous step is still open after 15 s.</summary>
    /// <exception cref="ConflictException">The device missed a step, or the group failed.</exception>
    public async Task<byte[]?> WaitForStepInputAsync(
        SecureStep step,
        long device,
        CancellationToken cancellationToken
    )
    {
        var server = await LoadAsync();
        var began = _time.GetTimestamp();
        while (true)
        {
            var moved = _moved.Task;
            if (_failure is not null)
                throw new ConflictException(_failure);
            try
            {
                if (server.AnswerFor(device, step) is { } answer)
                    return answer;
            }
            catch (SecureFailedException error)
            {
                throw CreateError(error);
            }
            var left = LongPoll.Longest - _time.GetElapsedTime(began);
            if (left <= TimeSpan.Zero || !await _polls.WaitAsync(moved, left, cancellationToken))
                return null;
        }
    }

    /// <summary>Closes the steps that are ready. The next call retries any failure.</summary>
    public Task AdvanceAsync()
    {
        if (_advancing.IsCompleted)
            _advancing = TryAsync();
        return _advancing;

        async Task TryAsync()
        {
            try
            {
                var server = await LoadAsync();
                while (_failure is null && server.Open is { } step && MayClose(server, step))
                {
                    if (step is SecureStep.Update && !MayUnmask(server))
                    {
                        _over.TrySetResult();
                        return;
                    }
                    await CloseAsync(server, step);
                }
            }
            catch (Exception error)
            {
                LogAdvanceFailed(_logger, error, _group.Name);
            }
        }
    }

    /// <summary>Returns the unmasking plan, or the reason unmasking failed.</summary>
    public async Task<(UnmaskPlan? Plan, string? Failure)> UnmaskAsync()
    {
        var server = await LoadAsync();
        if (server.Failure is { } failure)
            return (null, failure);
        if (server.Open is { } open)
        {
            // Release the devices that wait for the next step, so that they are in time for the next round.
            _failure = $"{DescribeUnfinished(server, open)} No updates were revealed.";
            Moved(server);
            return (null, _failure);
        }
        try
        {
            // Costs one key agreement per mask between a dropped and a surviving device.
            return (await _threads.RunAsync(FoldingService.MinElements, server.Unmask), null);
        }
        catch (SecureFailedException error)
        {
            return (null, error.Message);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_loading is { IsCompletedSuccessfully: true } loaded)
            loaded.Result.Dispose();
    }

    /// <summary>A smaller sum would be discarded, hide its devices less well, and lack some of their privacy noise.</summary>
    private bool MayUnmask(SecureServer server) =>
        server.Count(SecureStep.Update) >= _form.Plan.Quorum;

    private string DescribeUnfinished(SecureServer server, SecureStep open) =>
        open switch
        {
            SecureStep.Keys when server.Count(open) < _form.Plan.Quorum =>
                $"only {server.Count(open)} of the {_form.Plan.Quorum} required devices finished training in time.",
            >= SecureStep.Update when !MayUnmask(server) =>
                $"only {server.Count(SecureStep.Update)} of the {_form.Plan.Quorum} required updates were received.",
            _ => $"{_group.Name}: the round timed out during step {open}.",
        };

    private UpdateResponse CreateResponse(SecureStep step, long device, StepOutcome outcome) =>
        outcome switch
        {
            StepOutcome.Accepted or StepOutcome.Repeated => new UpdateResponse
            {
                Round = _form.Plan.Round,
            },
            StepOutcome.OtherContent => UpdateCheck.Reject(
                UpdateRefusals.Duplicate,
                $"Device {device} already sent a different message for step {step} of {_group.Name}; the first message is kept."
            ),
            StepOutcome.TooEarly => UpdateCheck.Reject(
                UpdateRefusals.Format,
                $"Step {step} of {_group.Name} is not open: either it has not started yet, or this secure aggregation mode does not use it. Fetch a step's input from the server before you send a message for that step."
            ),
            _ => UpdateCheck.Reject(
                UpdateRefusals.RoundClosed,
                $"Device {device} is too late for step {step} of {_group.Name}, or missed the previous step; the other devices continue without it."
            ),
        };

    private static TaskCompletionSource NewSignal() =>
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    [LoggerMessage(
        Level = LogLevel.Debug,
        Message = "{Group}: step {Step} ended with {Devices} devices. {Failure}"
    )]
    private static partial void LogStepEnded(
        ILogger logger,
        string group,
        SecureStep step,
        int devices,
        string failure
    );

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Group}: a step could not be completed; will retry."
    )]
    private static partial void LogAdvanceFailed(ILogger logger, Exception error, string group);

    /// <summary>Keeps only the message, because the original exception cannot be sent to another silo.</summary>
    private static ConflictException CreateError(SecureFailedException error) => new(error.Message);
}
