using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;
using OrleansMl.Core.Work;

namespace OrleansMl.Services.Work.PreviousRelease;

/// <summary>The status of a training run, as reported to the pool.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RunStanding")]
internal sealed record RunStanding
{
    [Id(0)]
    public required TrainingRunPhase Phase { get; init; }

    [Id(1)]
    public required int Attempt { get; init; }

    [Id(2)]
    public required string Accelerator { get; init; }

    [Id(3)]
    public required IReadOnlyDictionary<string, string> RequiredLabels { get; init; }

    [Id(4)]
    public string Owner { get; init; } = "";

    [Id(5)]
    public int Priority { get; init; }

    /// <summary>Converts from the status type shared by all tasks.</summary>
    public static RunStanding From(WorkStatus status) =>
        new()
        {
            Phase = (TrainingRunPhase)status.Phase,
            Attempt = status.Attempt,
            Accelerator = status.Work.Accelerator,
            RequiredLabels = status.Work.RequiredLabels,
            Owner = status.Work.Owner,
            Priority = status.Work.Priority,
        };

    /// <summary>Converts to the status type shared by all tasks.</summary>
    public WorkStatus For(WorkKey work) =>
        new(
            (WorkPhase)Phase,
            Attempt,
            new PooledWork
            {
                Work = work,
                Accelerator = Accelerator,
                RequiredLabels = RequiredLabels,
                Owner = Owner,
                Priority = Priority,
            }
        );
}
