using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Artifacts;
using OrleansMl.Core.Training.Distributed;
using OrleansMl.Core.Training.Workers;
using OrleansMl.Services.Training.Distributed;

namespace OrleansMl.Hosting.Training;

/// <summary>
/// Leads a distributed training attempt: requests follower slots from the pool and relays rounds between its worker and theirs. Round files are
/// artifacts, deleted after the following round.
/// </summary>
internal sealed partial class SharedRun(
    SupervisorServices services,
    IGrainFactory grains,
    AttemptAssignment assignment,
    string accelerator
) : WorkerPartner(services, assignment)
{
    /// <summary>How long a run waits for its requested slots before continuing with those that joined.</summary>
    private static readonly TimeSpan GatherTimeout = TimeSpan.FromSeconds(20);

    /// <summary>The time allowed for silos that start together to report their slots.</summary>
    private static readonly TimeSpan SlotReportTimeout = TimeSpan.FromSeconds(5);

    /// <summary>The minimum time that followers get after the leader finishes a round, and the longer allowance for the first round, which includes startup.</summary>
    private static readonly TimeSpan MinFollowerTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FirstRoundTimeout = TimeSpan.FromSeconds(60);

    private readonly ISharedTraining _coordinator = grains.GetGrain<ISharedTraining>(
        SharedPart.KeyOf(assignment.Run, assignment.Attempt)
    );
    private readonly List<IArtifactLease> _leases = [];
    private readonly ILogger _logger = services.Logger;
    private List<ArtifactId> _last = [];
    private List<ArtifactId> _current = [];
    private long _openedAt;

    /// <summary>Requests the follower slots and waits for them.</summary>
    /// <returns>The leader's data partition.</returns>
    public async Task<TrainingPart> GatherAsync(CancellationToken cancellationToken)
    {
        var spec = Assignment.Spec;
        // The first call places the rendezvous grain on this silo, so that no other silo's failure can lose it.
        await _coordinator.GatherAsync(1, cancellationToken);
        foreach (var place in Places)
            await Work(place)
                .SubmitAsync(
                    new WorkSpec
                    {
                        Kind = SharedPart.Kind,
                        Document = JsonSerializer.Serialize(
                            new SharedPart(Assignment.Run, Assignment.Attempt, place),
                            ContractsJson.Options
                        ),
                        Needs = new WorkNeeds
                        {
                            // The leader's, also for 'auto': a CPU next to a GPU would miss every round.
                            Accelerator = accelerator,
                            Labels = spec.RequiredLabels,
                        },
                        Priority = spec.Priority,
                        SubmittedBy = spec.SubmittedBy,
                        Again = true,
                    },
                    cancellationToken
                );
        var wanted = await CountSlotsAsync(cancellationToken);
        var began = Services.Time.GetTimestamp();
        while (
            await _coordinator.GatherAsync(wanted, cancellationToken) < wanted
            && Services.Time.GetElapsedTime(began) < GatherTimeout
        )
            cancellationToken.ThrowIfCancellationRequested();
        var of = await _coordinator.AssignPartitionsAsync();
        LogGathered(Assignment.Run, Assignment.Attempt, of, spec.Workers);
        return new TrainingPart(0, of);
    }

    /// <summary>Counts the available slots, to avoid waiting for more than the cluster has.</summary>
    private async Task<int> CountSlotsAsync(CancellationToken cancellationToken)
    {
        var spec = Assignment.Spec;
        var slots = await CountAsync();
        if (slots < spec.Workers)
        {
            await Task.Delay(SlotReportTimeout, Services.Time, cancellationToken);
            slots = await CountAsync();
        }
        return Math.Clamp(slots, 1, spec.Workers);

        async Task<int> CountAsync()
        {
            var pool = await grains
                .GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key)
                .GetAsync(cancellationToken);
            return pool.Slots.Count(slot =>
                slot.Accelerator == accelerator && !slot.Draining && slot.Problem is null
            );
        }
    }

    /// <inheritdoc/>
    protected override bool CanHandle(WorkerMessage message) =>
        message is RoundOpened or RoundClosing;

    /// <inheritdoc/>
    protected override async Task HandleAsync(
        WorkerMessage message,
        WorkerChannel channel,
        CancellationToken cancellationToken
    )
    {
        if (message is RoundOpened { Round: var round })
            await OpenAsync(round, cancellationToken);
        else if (message is RoundClosing closing)
            await channel.SendAsync(
                new RoundChanges
                {
                    Round = closing.Round,
                    Paths = await CollectAsync(closing.Round, cancellationToken),
                },
                cancellationToken
            );
    }

    /// <inheritdoc/>
    public override async ValueTask DisposeAsync()
    {
        foreach (var lease in _leases)
            lease.Dispose();
        try
        {
            await _coordinator.EndAsync();
            foreach (var place in Places)
                await Work(place).CancelAsync(CancellationToken.None);
            await DeleteAsync([.. _last, .. _current]);
        }
        catch (Exception e)
        {
            // Followers check the run's state themselves.
            LogUnreachable(e, Assignment.Run, Assignment.Attempt);
        }
    }

    private IEnumerable<int> Places => Enumerable.Range(1, Assignment.Spec.Workers - 1);

    private IWorkGrain Work(int place) =>
        grains.GetGrain<IWorkGrain>(SharedPart.WorkOf(Assignment.Run, Assignment.Attempt, place));

    private async Task OpenAsync(RoundStart round, CancellationToken cancellationToken)
    {
        await DeleteAsync(_last);
        _last = _current;
        var weights = await SharedFiles.StoreAsync(Services, round.Path, cancellationToken);
        _current = [weights];
        await _coordinator.OpenAsync(
            new SharedRound(round.Round, round.Step, round.Until, weights)
        );
        _openedAt = Services.Time.GetTimestamp();
    }

    private async Task<IReadOnlyList<string>> CollectAsync(
        int round,
        CancellationToken cancellationToken
    )
    {
        var own = Services.Time.GetElapsedTime(_openedAt);
        var timeout =
            round == 1 ? FirstRoundTimeout
            : own > MinFollowerTimeout ? own
            : MinFollowerTimeout;
        var began = Services.Time.GetTimestamp();
        IReadOnlyList<SharedChange>? changes;
        do changes = await _coordinator.CollectAsync(
            round,
            isLate: Services.Time.GetElapsedTime(began) >= timeout,
            cancellationToken
        );
        while (changes is null);
        foreach (var lease in _leases)
            lease.Dispose();
        _leases.Clear();
        foreach (var change in changes)
        {
            _leases.Add(await Services.Local.AcquireAsync(change.Content, cancellationToken));
            _current.Add(change.Content);
        }
        return [.. _leases.Select(lease => lease.Path)];
    }

    private async Task DeleteAsync(List<ArtifactId> files)
    {
        foreach (var file in files)
            await Services.Store.DeleteAsync(file, CancellationToken.None);
        files.Clear();
    }

    [LoggerMessage(
        LogLevel.Information,
        "Run {Run}, attempt {Attempt}: {Slots} of {Wanted} slots train together"
    )]
    private partial void LogGathered(TrainingRunId run, int attempt, int slots, int wanted);
}
