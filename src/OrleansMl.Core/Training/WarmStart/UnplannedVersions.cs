using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;

namespace OrleansMl.Core.Training.WarmStart;

/// <summary>Reads the stored model versions whose ONNX file has no plan, which are those of release 0.1.0.</summary>
internal static class UnplannedVersions
{
    /// <summary>Their networks were trained by gradient descent, and these keys had fixed defaults.</summary>
    private static readonly string[] FixedKeys =
    [
        "trainer.epochs",
        "trainer.batch_size",
        "trainer.optimizer.learning_rate",
    ];

    /// <summary>Reconstructs a version's network from its configuration and its training dataset.</summary>
    /// <exception cref="InvalidInputException">They do not fit each other.</exception>
    public static ModelPlan Plan(TrainingConfig config, DatasetManifest dataset)
    {
        var places = config.Places.ToDictionary();

        // Without these keys, a linear model would be solved, and get other encoders than its weights have.
        foreach (var key in FixedKeys)
            places.TryAdd(key, (1, 1));
        var model = TrainingPlanner.Plan(config with { Places = places }, dataset).Model;
        return model with { Inputs = [.. model.Inputs.Select(WithWholeDate)] };

        static InputPlan WithWholeDate(InputPlan input) =>
            input.Transform is DateTransform date
                ? input with
                {
                    Transform = date with { Cycles = null },
                }
                : input;
    }
}
