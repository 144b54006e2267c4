using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Families;

/// <summary>Rejects the settings that LightGBM would abort on, and the start versions that trees cannot continue, before a worker starts.</summary>
internal static class TreeRules
{
    private const string Constraints = "monotone_constraints";

    /// <summary>Reports every such setting of a configuration whose inputs are listed.</summary>
    public static void Check(
        TrainingConfig config,
        TreesConfig trees,
        long trainRows,
        DocumentParseContext reading
    )
    {
        ModelKindRules.CheckDirections(config, trees, "", reading);
        CheckConstraints(config, trees, reading);

        if (trees.BaggingFraction * trainRows < 1)
            reading.ReportKey(
                "trees",
                "bagging_fraction",
                $"sampling a fraction of {trees.BaggingFraction} from {trainRows:N0} training rows gives less than one row per tree; use a larger fraction."
            );
    }

    /// <summary>Reports what existing trees, whose splits a warm start never changes, can't do.</summary>
    public static bool CheckStart(
        ModelPlan model,
        ModelStart start,
        WeightTransfer weights,
        PlanReading reading
    )
    {
        var lacking = start
            .Plan.Inputs.Where(input => !weights.Inputs.Contains(input.Name))
            .ToList();
        var changed = FeatureMatching.FindTypeChanges(model, start, weights);
        var changes = changed.Count == 0 ? "" : $" (changed: {string.Join(", ", changed.Values)})";
        if (lacking.Count > 0)
            Report(
                $"the trees of {start.Version} also need the columns {StartRules.Names(lacking.Select(input => input.Column))}. In this configuration, those inputs are missing or have a different type{changes}. Add them with their original types, or remove start_from."
            );

        foreach (var head in model.Heads.Where(head => !weights.Heads.Contains(head.Name)))
        {
            if (start.Head(head.Name) is { } earlier && earlier.Type == head.Type)
                Report(
                    $"the trees of {start.Version} predict the classes {StartRules.Names(earlier.Classes)} for '{head.Name}', but that output now has the classes {StartRules.Names(head.Classes)}. Use the original classes in their original order, or remove start_from."
                );
        }

        foreach (var input in model.Inputs)
        {
            var direction = model.Trees!.DirectionOf(input.Name, input.Column);
            if (
                direction != 0
                && start.Input(input.Name) is { } earlier
                && start.Plan.Trees!.DirectionOf(earlier.Name, earlier.Column) != direction
            )
                Report(
                    $"the trees of {start.Version} were trained without this monotone constraint on '{input.Column}', so a model that builds on them would not be monotone; remove the constraint, or remove start_from."
                );
        }
        return !reading.Failed;

        void Report(string message) => reading.ReportKey("", "start_from", message);
    }

    private static void CheckConstraints(
        TrainingConfig config,
        TreesConfig trees,
        DocumentParseContext reading
    )
    {
        var constrained = config
            .Inputs.Where(input => trees.DirectionOf(input.Name, input.Column) != 0)
            .ToList();
        if (constrained.Count == 0)
            return;

        foreach (var input in constrained.Where(input => input.Type is FeatureType.Category))
            reading.ReportKey(
                "trees",
                Constraints,
                $"'{input.Column}' is a category, so its values have no order. LightGBM does not support monotone constraints on categories; remove the constraint, or make the input a number."
            );

        // These objectives refit each leaf after the tree is grown, which could break the constraint.
        foreach (var output in config.Outputs)
        {
            if (output.Loss.Kind is LossKind.Quantile or LossKind.MeanAbsolute)
                reading.ReportKey(
                    "trees",
                    Constraints,
                    $"LightGBM does not support monotone constraints with the {(output.Loss.Kind is LossKind.Quantile ? "quantile" : "mean_absolute")} loss of '{output.Name}'; remove the constraints, or use mean_squared or huber."
                );
        }
    }
}
