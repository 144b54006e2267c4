using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Trees;
using OrleansMl.Core.Training.WarmStart;
using OrleansMl.Engines.Torch.Datasets;
using OrleansMl.Engines.Torch.Export;
using OrleansMl.Engines.Torch.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Estimators.Trees;

/// <summary>Trees that predict from their text: the base version of a warm start, or the result of an update.</summary>
internal sealed class WarmStartTrees : IFittedModel
{
    private readonly ModelPlan _plan;

    public WarmStartTrees(ModelPlan plan, IReadOnlyDictionary<string, HeadTrees> trees)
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
        if (continuation?.Weights.TreeFeatures is null || start is not WarmStartInput configured)
            return null;

        return new(
            plan,
            Read(plan, continuation, SafetensorsFile.Read(configured.WeightsPath).Get)
        );
    }

    /// <summary>Reads trees of the base version by output, arranged for the plan's inputs and classes.</summary>
    /// <param name="find">Looks up an array by its stored name. An output without arrays is left out.</param>
    public static Dictionary<string, HeadTrees> Read(
        ModelPlan plan,
        Continuation continuation,
        Func<string, SafetensorsTensor?> find
    )
    {
        Dictionary<string, HeadTrees> read = [];
        foreach (
            var head in plan.Heads.Where(head => continuation.Weights.Heads.Contains(head.Name))
        )
        {
            var prefix = continuation.Start.StoredName(ParameterNames.Head(head.Name));
            if (!HeadTrees.AreIn(find, prefix))
                continue;

            var trees = HeadTrees
                .Read(name => find(name)!, prefix)
                .Move(continuation.Weights.TreeFeatures!);
            var earlier = continuation.Start.Head(head.Name)!;
            read[head.Name] = earlier.Classes.SequenceEqual(head.Classes)
                ? trees
                : trees.WithClasses(WeightTransfer.ClassesOf(head, earlier));
        }
        return read;
    }

    /// <inheritdoc/>
    public IReadOnlyList<HeadPrediction> Predict(SplitTable table, int first, int rows) =>
        [
            .. _plan.Heads.Select(
                (head, i) =>
                    FittedTrees
                        .Answer(
                            head,
                            Trees[head.Name]
                                .Predict(TargetEncoding.Apply(_plan, table), first, rows)
                        )
                        .WithExposures(table, i, first)
            ),
        ];

    /// <inheritdoc/>
    public void Dispose() { }
}
