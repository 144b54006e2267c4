using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Documents;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.Adversarial;

/// <summary>Rejects adversarial training where it cannot work, and says what it leaves unchanged.</summary>
internal static class AdversarialRules
{
    /// <summary>Checks a planned network, which may be a member of an ensemble, and returns its notes.</summary>
    public static IReadOnlyList<string> Check(
        TrainingConfig config,
        ModelPlan model,
        DatasetManifest dataset,
        DocumentParseContext reading
    )
    {
        if (config.Trainer.Adversarial is not { Epsilon: var epsilon })
            return [];

        var ranges = PerturbationRange.Of(dataset, model);
        var isChanged = model.Inputs.ToLookup(input =>
            PerturbationRange.IsContinuous(input.Transform)
            && ranges.GetValueOrDefault(input.Column)?.RadiusAt(epsilon) > 0
        );
        if (FindUnsupportedReason(config, epsilon, [.. isChanged[true]]) is { } obstacle)
            reading.ReportKey("trainer", "adversarial", obstacle);

        var unchanged = isChanged[false].Select(input => $"'{input.Name}'").ToList();
        var more = unchanged.Count > 10 ? $" and {unchanged.Count - 10} more" : "";
        return
        [
            $"Adversarial training at ε = {epsilon}: the metrics logged during training are measured on the attacked batches, while validation and the final evaluation use clean rows.",
            .. unchanged.Count == 0
                ? []
                : (string[])
                    [
                        $"Adversarial training does not change {string.Join(", ", unchanged.Take(10))}{more}. It changes only pixels, numbers and vectors. To change an integer column, the attack's budget (ε × the column's standard deviation) must be at least 1.",
                    ],
        ];
    }

    private static string? FindUnsupportedReason(
        TrainingConfig config,
        double epsilon,
        InputPlan[] changed
    )
    {
        if (config.Online is not null)
            return "adversarial training cannot be combined with 'online'; remove one of them.";
        if (config.LearnsRepresentation)
            return "adversarial training needs labels, but an output of type 'representation' has none. Add adversarial training later, when you fine-tune the model with 'start_from'.";
        if (config.Family.Traits.IsSolved)
            return "adversarial training cannot be combined with the newton optimizer, which does not train in batches; use adam.";
        if (changed.Length == 0)
            return $"the attack cannot change any input at epsilon {epsilon}. Adversarial training changes only images, numbers and vectors. To change an integer column, the attack's budget (epsilon × the column's standard deviation) must be at least 1. Raise epsilon, or remove this setting.";
        if (epsilon >= 0.5 && changed.Any(input => input.Transform is ImageTransform))
            return $"expected an epsilon below 0.5 for images, got {epsilon}. An attack that strong can turn every image gray. Pixel values range from 0 to 1, so an epsilon of 8/255 is written as 0.031.";
        return null;
    }
}
