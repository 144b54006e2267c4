using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.Tasks.OwnLosses;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Decides how devices train an imported or fine-tuned ONNX graph.</summary>
internal static class GraphTuning
{
    /// <summary>Returns the model, the same with only the heads that the start version has, and notes; null when errors were reported.</summary>
    public static (ModelPlan Model, ModelPlan Reused, IReadOnlyList<string> Notes)? Plan(
        TrainingConfig config,
        ModelStart start,
        ModelTuning tuning,
        PlanReading reading
    )
    {
        var planned =
            tuning.Outputs.Count > 0
                ? WithDeclaredOutputs(config, start, tuning, reading)
                : WithEarlierOutputs(config, start, reading);
        if (planned is not var (model, reused, notes))
            return null;

        if (tuning is { Outputs.Count: 0, Rates.Count: 0, Lora: null })
            model = WithEarlierWeights(model, start.Plan);

        // The first note counts the parameters, which the package does itself.
        return (
            model,
            reused,
            [
                .. notes
                    .Skip(1)
                    .Select(note =>
                        note.Replace("start_from.", "model.", StringComparison.Ordinal)
                    ),
            ]
        );
    }

    private static (ModelPlan, ModelPlan, IReadOnlyList<string>)? WithDeclaredOutputs(
        TrainingConfig config,
        ModelStart start,
        ModelTuning tuning,
        PlanReading reading
    )
    {
        var declared = new DeclaredColumns(start, tuning, reading);
        if (reading.Failed)
            return null;

        return GraphPlanner.Plan(
            config with
            {
                InputFeatures = config.InputFeatures with { Listed = declared.Inputs },
                Outputs = declared.Outputs,
            },
            new PlannedColumns(declared.ToDataset(), reading),
            start with
            {
                Graph = start.Graph! with { Signature = declared.Signature },
            }
        );
    }

    private static (ModelPlan, ModelPlan, IReadOnlyList<string>)? WithEarlierOutputs(
        TrainingConfig config,
        ModelStart start,
        PlanReading reading
    )
    {
        var earlier = start.Plan.Graph!;
        if (earlier.Objective is not null)
            return WithEarlierObjective(config, start, reading);

        var heads = start.Plan.Heads.Zip(earlier.Heads, (head, source) =>
            new PlannedHead(head with { Layers = [] }, earlier.ScoresOf(head, source), head)
        );
        return GraphPlanner.Connect(
            config,
            start,
            (start.Plan.Inputs, earlier.Inputs),
            [.. heads],
            reading,
            []
        );
    }

    private static (ModelPlan, ModelPlan, IReadOnlyList<string>)? WithEarlierObjective(
        TrainingConfig config,
        ModelStart start,
        PlanReading reading
    )
    {
        var earlier = start.Plan.Graph!.AfterTraining();
        var head = start.Plan.Heads[0] with { Layers = [], Objective = earlier.Objective };
        var planned = new PlannedHead(head, earlier.Heads[0], head)
        {
            Served = earlier.Served,
            Scores =
                earlier.Objective is OwnLoss
                    ? earlier
                        .KeptOutputs.Select(output => output.Name)
                        .FirstOrDefault(start.Graph!.Source.FloatOutputs.Contains)
                    : earlier.Objective!.Tensor,
        };
        var output = new OutputFeatureConfig { Name = head.Name, Type = head.Type };

        return GraphPlanner.Connect(
            config with
            {
                Outputs = [output],
            },
            start,
            (start.Plan.Inputs, earlier.Inputs),
            [planned],
            reading,
            []
        );
    }

    /// <summary>Selects what the start version trained. Its heads are now part of the graph, and its merged adapters start again at zero.</summary>
    private static ModelPlan WithEarlierWeights(ModelPlan model, ModelPlan earlier)
    {
        var trained = ParameterNames.Of(earlier).Select(tensor => tensor.Name).ToHashSet();
        var weights = earlier.Graph!.Weights.UnionBy(
            model.Graph!.Weights.Where(weight => trained.Contains(weight.Name)),
            weight => weight.Name
        );
        return model with
        {
            Graph = model.Graph with { Weights = [.. weights], Adapters = earlier.Graph.Adapters },
        };
    }
}
