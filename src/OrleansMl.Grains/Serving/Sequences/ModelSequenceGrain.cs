using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Serving.Sequences;
using OrleansMl.Grains.Operations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Routing;
using OrleansMl.Services.Serving.Sequences;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>
/// Runs the requests of one sequence in arrival order. Each request is evaluated with the current state on the
/// sequence's model version, and the new state is persisted before the response is returned. A failure before the write
/// changes nothing.
/// </summary>
[GrainType("model-sequence")]
[Reentrant]
[RequireRole(SiloRoles.Serve)]
internal sealed partial class ModelSequenceGrain(
    [PersistentState("model-sequence", GrainStorageNames.Default)]
        IPersistentState<ModelSequenceState> storage,
    IVersionPredictor predictor,
    ModelSignatures signatures,
    TimeProvider time,
    IGrainContext context,
    ILogger<ModelSequenceGrain> logger
) : Grain, IModelSequenceGrain, IRemindable
{
    private const string Expiry = "expiry";
    private static readonly TimeSpan ShortestReminder = TimeSpan.FromMinutes(1);
    private readonly DurableState<ModelSequenceState> _state = new(storage, context, logger);
    private Task _turn = Task.CompletedTask;
    private int _calls;
    private DateTimeOffset _renewedAt;
    private IGrainTimer? _expiry;

    private string Key => this.GetPrimaryKeyString();

    private IModelSequencesGrain Seats =>
        GrainFactory.GetGrain<IModelSequencesGrain>(SequenceKey.ModelOf(Key));

    public override Task OnActivateAsync(CancellationToken cancellationToken)
    {
        if (_state.Current.Version is not null)
            ScheduleExpiry(_state.Current);
        return Task.CompletedTask;
    }

    public Task<InferenceResponse> StepAsync(SequenceCall call, CancellationToken cancellationToken)
    {
        if (_calls > call.Policy.MaxWaiting)
            throw new OverloadedException(
                $"Sequence '{call.Request.Parameters.SequenceId}' of model '{call.Version.Name}' already has {call.Policy.MaxWaiting} queued requests (sequences.maxWaiting); try again later."
            );

        var arrived = time.GetTimestamp();
        return RunInOrderAsync(() => ExecuteStepAsync(call, arrived, cancellationToken));
    }

    public Task ReceiveReminder(string reminderName, TickStatus status) => ExpireAsync();

    // The grain is reentrant so that queued requests can be counted and rejected. Chaining their tasks preserves their
    // order.
    private async Task<T> RunInOrderAsync<T>(Func<Task<T>> work)
    {
        var before = _turn;
        var completion = new TaskCompletionSource(
            TaskCreationOptions.RunContinuationsAsynchronously
        );
        _turn = completion.Task;
        _calls++;
        try
        {
            await before;
            return await work();
        }
        finally
        {
            _calls--;
            completion.SetResult();
        }
    }

    private async Task<InferenceResponse> ExecuteStepAsync(
        SequenceCall call,
        long arrived,
        CancellationToken cancellationToken
    )
    {
        cancellationToken.ThrowIfCancellationRequested();

        var state = _state.Current;
        var now = time.GetUtcNow();
        var decision = SequenceRules.Decide(state, call.Policy, call.Request, now);
        switch (decision.Move)
        {
            case SequenceMove.Repeat:
                GrainTelemetry.SequenceCalls.Add(1, GrainTelemetry.Tag("result", "repeated"));
                return new InferenceResponse
                {
                    Model = state.Version!.Value.Name,
                    Version = state.Version.Value.Version,
                    Id = call.Request.Id,
                    Outputs = decision.Applied!.Outputs,
                };
            case SequenceMove.Begin:
                return await BeginAsync(call, arrived, cancellationToken);
            default:
                return await ApplyAsync(state, call, arrived, cancellationToken);
        }
    }

    private async Task<InferenceResponse> BeginAsync(
        SequenceCall call,
        long arrived,
        CancellationToken cancellationToken
    )
    {
        var policy = call.Policy;
        var signature = await signatures.GetAsync(call.Version, cancellationToken);
        var problems = SequencePolicyChecks.Problems(policy, signature).ToList();
        if (problems.Count > 0)
            throw new ConflictException(
                $"Model version {call.Version} is incompatible with the model's serving policy: {string.Join(' ', problems)}"
            );

        var run = new ModelSequenceState
        {
            Version = call.Version,
            Tensors =
            [
                .. policy
                    .States.Zip(InitialState.Of(policy, signature))
                    .Select(state => new SequenceTensor
                    {
                        Output = state.First.Output,
                        Tensor = state.Second,
                    }),
            ],
        };

        await Seats.EnterAsync(Key, policy.MaxSequences, policy.IdleSeconds, cancellationToken);
        _renewedAt = time.GetUtcNow();
        try
        {
            // Register the reminder before writing state, so that stored state always expires.
            await RegisterExpiryReminderAsync(TimeSpan.FromSeconds(policy.IdleSeconds));
            return await ApplyAsync(run, call, arrived, cancellationToken);
        }
        catch
        {
            if (!_state.Current.Runs(time.GetUtcNow()))
                ReleaseSeat();
            throw;
        }
    }

    private async Task<InferenceResponse> ApplyAsync(
        ModelSequenceState run,
        SequenceCall call,
        long arrived,
        CancellationToken cancellationToken
    )
    {
        var request = call.Request;
        var version = run.Version!.Value;
        var signature = await signatures.GetAsync(version, cancellationToken);
        var response = await predictor.PredictAsync(
            version,
            SequenceRules.Inner(run, call.Policy, request, RemainingTimeout(call, arrived)),
            cancellationToken
        );
        var visibleResponse = response with
        {
            Id = request.Id,
            Outputs = SequenceRules.SelectReturnedOutputs(run, call.Policy, request, response),
        };

        // From here on the request is either applied or fails, regardless of cancellation.
        var next = SequenceRules.Next(
            run,
            call.Policy,
            signature,
            request,
            response,
            visibleResponse,
            time.GetUtcNow()
        );

        if (next is { HasEnded: true, Answers: [] })
            await EndAsync("ended");
        else
            await SaveAsync(next);
        GrainTelemetry.SequenceCalls.Add(1, GrainTelemetry.Tag("result", "applied"));
        return visibleResponse;
    }

    private async Task SaveAsync(ModelSequenceState next)
    {
        await _state.CommitAsync(next);
        ScheduleExpiry(next);

        if (next.HasEnded)
        {
            GrainTelemetry.SequencesEnded.Add(1, GrainTelemetry.Tag("reason", "ended"));
            ReleaseSeat();
        }
        else if (next.UsedAt - _renewedAt > TimeSpan.FromSeconds(next.IdleSeconds / 4.0))
        {
            _renewedAt = next.UsedAt;
            NotifySeats(seats => seats.RenewAsync(Key, next.IdleSeconds, CancellationToken.None));
        }
    }

    private async Task EndAsync(string reason)
    {
        var wasRunning = !_state.Current.HasEnded;
        // A sequence that ended with its first request has no stored state.
        if (_state.Exists)
            await _state.ClearAsync();

        if (wasRunning)
        {
            GrainTelemetry.SequencesEnded.Add(1, GrainTelemetry.Tag("reason", reason));
            ReleaseSeat();
        }

        await RemoveReminderAsync();
        DeactivateIfEmpty();
    }

    private void DeactivateIfEmpty() =>
        this.DeactivateWhenUnused(() => _calls == 0 && _state.Current.Version is null);

    private Task<bool> ExpireAsync() =>
        RunInOrderAsync(async () =>
        {
            var state = _state.Current;
            if (state.Version is null)
            {
                await RemoveReminderAsync();
                DeactivateIfEmpty();
            }
            else if (time.GetUtcNow() < state.ExpiresAt())
            {
                ScheduleExpiry(state);
            }
            else
            {
                await EndAsync("expired");
            }
            return true;
        });

    // Returns the request's timeout in microseconds, minus the time that it spent queued.
    private long RemainingTimeout(SequenceCall call, long arrived)
    {
        var timeout = call.Request.Parameters.TimeoutMicroseconds;
        if (timeout <= 0)
            return timeout;

        var left = timeout - (long)time.GetElapsedTime(arrived).TotalMicroseconds;
        return left > 0
            ? left
            : throw new UnavailableException(
                $"The request exceeded its timeout of {timeout / 1e3:0.###} ms while waiting for earlier requests of sequence '{call.Request.Parameters.SequenceId}'. The request was not applied."
            );
    }

    private void ScheduleExpiry(ModelSequenceState state)
    {
        var due = state.ExpiresAt() - time.GetUtcNow();
        if (due < TimeSpan.Zero)
            due = TimeSpan.Zero;

        if (_expiry is null)
            _expiry = this.RegisterGrainTimer(
                _ => ExpireAsync(),
                new GrainTimerCreationOptions(due, Timeout.InfiniteTimeSpan)
            );
        else
            _expiry.Change(due, Timeout.InfiniteTimeSpan);
    }

    private async Task RegisterExpiryReminderAsync(TimeSpan idle)
    {
        // A restarted sequence with the same idle timeout already has its reminder.
        if (_state.Current.Version is not null && _state.Current.IdleSeconds == idle.TotalSeconds)
            return;

        var period = idle < ShortestReminder ? ShortestReminder : idle;
        await this.RegisterOrUpdateReminder(Expiry, period, period);
    }

    private async Task RemoveReminderAsync()
    {
        try
        {
            if (await this.GetReminder(Expiry) is { } reminder)
                await this.UnregisterReminder(reminder);
        }
        catch (Exception error)
        {
            // The reminder fires again, finds no state, and is removed then.
            LogReminderStays(error, Key);
        }
    }

    private void ReleaseSeat() =>
        NotifySeats(seats => seats.LeaveAsync(Key, CancellationToken.None));

    // One-way call: if it is lost, the seat expires on its own.
    private void NotifySeats(Func<IModelSequencesGrain, Task> notification) =>
        _ = notification(Seats);

    [LoggerMessage(
        LogLevel.Information,
        "The reminder of ended sequence {Sequence} could not be removed; will retry when it next fires."
    )]
    private partial void LogReminderStays(Exception error, string sequence);
}
