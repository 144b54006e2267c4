using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Runtime.MembershipService.SiloMetadata;
using Orleans.Runtime.Messaging;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Services.Work;

/// <summary>Runs attempts in this silo's process, each on its slots. Running attempts are handed over at shutdown.</summary>
internal sealed partial class WorkRunner(
    IEnumerable<WorkKind> kinds,
    IGrainFactory grains,
    IArtifactReferences references,
    IServiceProvider services,
    IOptions<SiloMetadata> metadata,
    TimeProvider time,
    ILogger<WorkRunner> logger
) : IAttemptRunner, IWorkSlots, ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private static readonly TimeSpan PauseForAbsent = TimeSpan.FromSeconds(2);
    private readonly Lock _lock = new();
    private readonly Dictionary<WorkKey, Running> _running = [];
    private readonly CancellationTokenSource _stopping = new();

    public event EventHandler? Changed;

    public IReadOnlyList<SlotReport> Slots
    {
        get
        {
            var silo = metadata.Value.Metadata.GetValueOrDefault(SiloMetadataKeys.Name) ?? "";
            if (_stopping.IsCancellationRequested)
                return [];
            return
            [
                .. from kind in kinds
                from number in Enumerable.Range(0, kind.Options.Slots(services))
                select Fill(
                    new SlotReport
                    {
                        Slot = $"{silo}/{kind.Name}:{number}",
                        Accelerator = kind.Name,
                    }
                ),
            ];
        }
    }

    public SlotReport Fill(SlotReport slot)
    {
        lock (_lock)
        {
            foreach (var (work, running) in _running)
            {
                if (running.Slots.Contains(slot.Slot))
                    return slot with { Work = work.ToString(), Attempt = running.Attempt };
            }
        }
        return slot;
    }

    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(
            nameof(WorkRunner),
            ServiceLifecycleStage.Active,
            _ => Task.CompletedTask,
            async cancellationToken =>
            {
                await _stopping.CancelAsync();
                Task[] running;
                lock (_lock)
                    running = [.. _running.Values.Select(run => run.Ended.Task)];
                if (running.Length > 0)
                    LogStopping(running.Length);
                // Attempts that outlast the shutdown timeout are recovered through their leases.
                await Task.WhenAll(running).WaitAsync(cancellationToken);
            }
        );

    public void Dispose() => _stopping.Dispose();

    /// <summary>Starts the next attempt in the background. Returns its number, or 0 if none is needed.</summary>
    public async Task<int> StartAsync(
        WorkKey work,
        IReadOnlyList<string> slots,
        string leaseId,
        CancellationToken cancellationToken
    )
    {
        // A pool that failed before it stored the attempt's number repeats the call, possibly before the first call has returned.
        Running? earlier;
        lock (_lock)
            earlier = _running.GetValueOrDefault(work);
        if (earlier is not null && earlier.LeaseId == leaseId)
        {
            await earlier.StartReturned.Task.WaitAsync(cancellationToken);
            if (earlier.Attempt > 0)
                return earlier.Attempt;
        }

        var running = await OccupyAsync(work, slots);
        running.LeaseId = leaseId;
        try
        {
            var item = grains.GetGrain<IWorkItem>(grains.CreateGrainId(work.Type, work.Id));
            if (await item.BeginAsync(slots, leaseId, cancellationToken) is not { } start)
            {
                End(work, running);
                return 0;
            }
            running.Attempt = start.Attempt;
            _ = Task.Run(() => RunAsync(work, running, item, start), CancellationToken.None);
            Changed?.Invoke(this, EventArgs.Empty);
            return start.Attempt;
        }
        catch
        {
            End(work, running);
            throw;
        }
        finally
        {
            running.StartReturned.SetResult();
        }
    }

    /// <summary>Stops the task's local attempt, if any, and waits for it to end.</summary>
    public async Task StopAsync(WorkKey work)
    {
        Running? running;
        Task cancelling;
        lock (_lock)
        {
            running = _running.GetValueOrDefault(work);
            if (running is null)
                return;
            cancelling = running.Stop.CancelAsync();
        }
        await cancelling;
        await running.Ended.Task;
    }

    /// <summary>Stops every local attempt, without waiting.</summary>
    public void StopAll()
    {
        lock (_lock)
        {
            foreach (var running in _running.Values)
                _ = running.Stop.CancelAsync();
        }
    }

    /// <summary>Runs this silo's part of an attempt that another silo leads, and reports the slots as busy meanwhile.</summary>
    /// <exception cref="UnavailableException">The silo is leaving, or a slot is still in use.</exception>
    public async Task RunPartAsync(
        WorkKey work,
        int attempt,
        IReadOnlyList<string> slots,
        Func<CancellationToken, Task> run
    )
    {
        Running running;
        try
        {
            running = await OccupyAsync(work, slots);
        }
        catch (ConflictException error)
        {
            throw new UnavailableException(error.Message, error);
        }

        try
        {
            running.Attempt = attempt;
            Changed?.Invoke(this, EventArgs.Empty);
            await run(running.Stop.Token);
        }
        finally
        {
            End(work, running);
        }
    }

    private async Task<Running> OccupyAsync(WorkKey work, IReadOnlyList<string> slots)
    {
        // An older attempt here is stale: its lease was lost.
        await StopAsync(work);
        var running = new Running(
            slots,
            CancellationTokenSource.CreateLinkedTokenSource(_stopping.Token)
        );
        lock (_lock)
        {
            if (_stopping.IsCancellationRequested)
                throw new UnavailableException(
                    "The silo is leaving the cluster and accepts no tasks."
                );
            if (_running.Values.Any(other => other.Slots.Intersect(slots).Any()))
                throw new ConflictException(
                    $"Cannot start the task {work}: another task is using at least one of the required slots ({string.Join(", ", slots)})."
                );
            _running.Add(work, running);
        }
        return running;
    }

    private async Task RunAsync(WorkKey work, Running running, IWorkItem item, WorkStart start)
    {
        try
        {
            using var writes = new ArtifactWriteScope();
            CurrentOwner.Set(start.Owner);
            Initiators.Set(start.Initiators);
            await using var scope = services.CreateAsyncScope();
            var store = scope.ServiceProvider.GetRequiredService<IArtifactStore>();
            var link = new WorkLink(item, start.Attempt, store, time);
            try
            {
                var kind = kinds.FirstOrDefault(kind => kind.Name == start.Kind)
                    ?? throw new InvalidInputException(
                        $"This silo does not support tasks of kind '{start.Kind}'."
                    );
                await link.CompleteAsync(
                    await kind.RunAsync(scope.ServiceProvider, start, link, running.Stop.Token)
                );
            }
            catch (Exception error)
            {
                LogEnded(error, work, start.Attempt);
                // Calls to a dead silo fail immediately until the cluster detects it. That is not the task's fault and must not exhaust its
                // attempts.
                var isAbsent =
                    error
                        is OrleansMessageRejectionException
                            or ConnectionFailedException
                            or AttemptLostException
                    || SiloFailures.IsExpiredPlacement(error);
                if (isAbsent)
                    await Task.Delay(PauseForAbsent, time, running.Stop.Token)
                        .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                var isStopped = link.IsRejected || running.Stop.IsCancellationRequested;
                await link.EndAsync(
                    new AttemptEnd
                    {
                        Attempt = start.Attempt,
                        Outcome = OutcomeOf(error, isStopped, isAbsent),
                        Error = error switch
                        {
                            AcceleratorFailureException => AcceleratorAttempts.Describe(
                                error.Message
                            ),
                            OrleansException or UnavailableException => ErrorText.WithoutStackTrace(
                                error.Message
                            ),
                            _ => error.Message,
                        },
                        Code = isAbsent ? WorkError.Unavailable : WorkError.CodeOf(error),
                        Cause = (error as InvalidInputException)?.Cause,
                    }
                );
            }
            await DropAsync(start, store);
        }
        catch (Exception error)
        {
            // The slot's next report informs the pool that it is idle.
            LogLost(error, work, start.Attempt);
        }
        finally
        {
            End(work, running);
        }
    }

    /// <summary>Deletes the task's unreferenced inputs now, because uploads can be large and garbage collection spares recent artifacts.</summary>
    private async Task DropAsync(WorkStart start, IArtifactStore store)
    {
        if (start.Inputs.Count == 0 || store is not IArtifactExpiry expiry)
            return;
        foreach (var input in await references.FindUnreferencedAsync(start.Inputs, default))
            await expiry.DeleteOlderAsync(input, start.SubmittedAt, default);
    }

    private static AttemptOutcome OutcomeOf(Exception error, bool isStopped, bool isAbsent) =>
        error switch
        {
            OperationCanceledException when isStopped => AttemptOutcome.HandedOver,
            AcceleratorFailureException => AttemptOutcome.HandedOver,
            _ when isAbsent => AttemptOutcome.LeaseLost,
            _ when WorkError.IsFinal(error) => AttemptOutcome.InvalidInput,
            _ => AttemptOutcome.Error,
        };

    private void End(WorkKey work, Running running)
    {
        lock (_lock)
            _running.Remove(work);
        running.Ended.TrySetResult();
        running.Stop.Dispose();
        Changed?.Invoke(this, EventArgs.Empty);
    }

    [LoggerMessage(LogLevel.Information, "The silo is stopping; handing over {Count} tasks")]
    private partial void LogStopping(int count);

    [LoggerMessage(LogLevel.Information, "Attempt {Attempt} of {Work} ended without a result")]
    private partial void LogEnded(Exception error, WorkKey work, int attempt);

    [LoggerMessage(
        LogLevel.Warning,
        "{Work} could not be notified of the outcome of attempt {Attempt}. The task will restart"
    )]
    private partial void LogLost(Exception error, WorkKey work, int attempt);

    private sealed record Running(IReadOnlyList<string> Slots, CancellationTokenSource Stop)
    {
        public int Attempt { get; set; }

        public string? LeaseId { get; set; }

        public TaskCompletionSource StartReturned { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Ended { get; } =
            new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
