using OrleansMl.Core.Training.Architectures;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Estimators;
using OrleansMl.Engines.Torch.Increments.Rows;

namespace OrleansMl.Engines.Torch.Increments;

/// <summary>What the models of one update share.</summary>
/// <param name="Rows">The role and age of each loaded row.</param>
/// <param name="Carried">The start version's weights, and the state that its own update left.</param>
/// <param name="LoadOldRows">Loads a sample of a limited number of old rows, and returns how many rows each represents.</param>
/// <param name="Notes">Receives the warnings about rows that a model leaves out.</param>
/// <param name="Heartbeat">Called before each pass over the rows; may throw to stop.</param>
internal sealed record UpdateContext(
    RefitRows Rows,
    CarriedArrays Carried,
    ModelFitter Fitter,
    Func<ModelPlan, long, (SplitTable, double)> LoadOldRows,
    List<string> Notes,
    Action Heartbeat
);
