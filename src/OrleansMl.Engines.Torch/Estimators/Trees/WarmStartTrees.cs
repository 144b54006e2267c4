using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>The base version of a warm-started tree model.</summary>
internal sealed class WarmStartTrees : IFittedModel
{
    private readonly ModelPlan _plan;

    private WarmStartTrees(ModelPlan plan, IReadOnlyDictionary<string, HeadTrees> trees)
    {
        _plan = plan;
        Trees = trees;
    }

    /// <summary>The base trees by output, remapped to the new feature layout.</summary>
    public IReadOnlyDictionary<string, HeadTrees> Trees { get; }

    /// <inheritdoc/>
    public double Length => 0;

    /// <inheritdoc/>
    public TrainedModelParameters Trained => new(_plan, []) { Trees = Trees };

    /// <summary>Reads the base version; returns null when training from scratch.</summary>
    public static WarmStartTrees? Read(
        ModelPlan plan,
        Continuation? continuation,
        StartInput? start
    )
    {
        if (
            continuation?.Weights is not { TreeFeatures: { } features } taken
            || start is not WarmStartInput configured
        )
            return null;
        var file = SafetensorsFile.Read(configured.WeightsPath);
        return new WarmStartTrees(
            plan,
            plan.Heads.Where(head => taken.Heads.Contains(head.Name))
                .ToDictionary(head => head.Name, TreesOf)
        );

        HeadTrees TreesOf(HeadPlan head)
        {
            var prefix = continuation.Start.StoredName(ParameterNames.Head(head.Name));
            var trees = HeadTrees.Read(file.Get, prefix).Move(features);
            var earlier = continuation.Start.Head(head.Name)!;
            return earlier.Classes.SequenceEqual(head.Classes)
                ? trees
                : trees.WithClasses(WeightTransfer.ClassesOf(head, earlier));
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<HeadPrediction> Predict(SplitTable table, int first, int rows) =>
        [
            .. _plan.Heads.Select(
                (head, i) =>
                    FittedTrees
                        .Answer(head, Trees[head.Name].Predict(table, first, rows))
                        .WithExposures(table, i, first)
            ),
        ];

    /// <inheritdoc/>
    public void Dispose() { }
}
