using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Retraining;

namespace OrleansMl.Services.Retraining;

/// <summary>A model with continuous training, as one step of a cycle finds it.</summary>
internal sealed record Cycle(
    ModelSnapshot Snapshot,
    ServingPolicy Serving,
    RetrainingPolicy Policy,
    RetrainedTask Champion,
    RetrainingState State
)
{
    public string Model => Snapshot.Name;

    public string Dataset => RetrainingNames.Dataset(Model);

    public string HeldDataset => RetrainingNames.HeldDataset(Model);

    /// <summary>The version of <see cref="Dataset"/> whose rows the champion has learned.</summary>
    public int LearnedThrough =>
        Champion.Version.Lineage.Dataset is { } own && own.Name == Dataset
            ? own.Version
            : State.SourceCopy;
}
