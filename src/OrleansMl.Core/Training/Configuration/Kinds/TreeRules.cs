using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration.Features;

namespace OrleansMl.Core.Training.Configuration.Kinds;

/// <summary>Rejects the settings that LightGBM would abort on, before a worker starts.</summary>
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
