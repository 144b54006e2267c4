using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.Architectures.Regression;

/// <summary>Plans the outputs with a Poisson or Tweedie loss, which trees and solved linear models support.</summary>
internal static class LogLinks
{
    /// <summary>Returns whether a model has such an output.</summary>
    public static bool AreIn(ModelPlan model) =>
        model.Heads.Any(head => head.VariancePower is not null);

    /// <summary>Completes a head so that the score 0 predicts the training mean. Returns null when errors were reported.</summary>
    public static HeadPlan? Plan(HeadPlan head, PlannedColumn column)
    {
        var loss = $"{head.Loss}".ToLowerInvariant();
        if (column.Splits.Min(split => split.Minimum) is < 0 and var minimum)
            return column.Reject<HeadPlan>(
                "loss",
                $"the {loss} loss needs targets of at least 0, but '{column.Name}' has the value {minimum}."
            );

        return column.Train.Mean is > 0 and var mean
            ? head with
            {
                TargetShift = (float)Math.Log(mean),
            }
            : column.Reject<HeadPlan>(
                "loss",
                $"the {loss} loss needs a target above 0, but '{column.Name}' is 0 in all training rows."
            );
    }

    /// <summary>Reports a model or a start version that does not suit the losses.</summary>
    public static void Check(
        TrainingConfig config,
        ModelPlan model,
        ModelStart? start,
        DocumentParseContext reading
    )
    {
        if (AreIn(model) && !config.Family.Traits.SupportsLogLinks)
            reading.ReportKey(
                "output_features",
                "the poisson and tweedie losses need model_type: trees, or a linear model that is solved with the newton optimizer."
            );

        foreach (var head in model.Heads)
        {
            if (
                start?.Head(head.Name) is { } then
                && (then.VariancePower is null) != (head.VariancePower is null)
            )
                reading.ReportKey(
                    "start_from",
                    $"'{head.Name}' has a Poisson or Tweedie loss in only one of {start.Version} and this run, so the scores of the two do not add up; use the same loss, or remove start_from."
                );
        }
    }
}
