using OrleansMl.Core.Graphs;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Architectures.Regression;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Families;
using OrleansMl.Core.Training.FineTuning;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Federated.Core.Packaging;

/// <summary>Decides how devices train the pretrained encoders of a configured network.</summary>
internal static class NetworkTuning
{
    /// <summary>Returns the version's plan, with a graph for each encoder that is fine-tuned.</summary>
    /// <exception cref="InvalidDataException">Devices cannot train the version. The message is a clause about it.</exception>
    public static ModelPlan Plan(TrainingConfig config, ModelStart start, PlanReading reading)
    {
        var model = start.Plan;
        if (FindObstacle(model) is { } obstacle)
            throw new InvalidDataException(obstacle);

        if (config.Lora is not null && model.Inputs.All(input => input.FindEncoder() is null))
            reading.ReportKey(
                "lora",
                $"{start.Version} is neither imported nor has a pretrained encoder; freeze parts of it with model.rates instead."
            );

        return model with
        {
            Inputs = [.. model.Inputs.Select(input => Plan(input, config, reading))],
        };
    }

    private static string? FindObstacle(ModelPlan model) =>
        model switch
        {
            { Family.Traits.HasGradients: false } =>
                "it is a boosted tree model, which has no gradients. Start from a neural network or a linear model",
            _ when LogLinks.AreIn(model) =>
                "it has a Poisson or Tweedie loss, which devices cannot train",
            { Family: KernelFamily } =>
                "it is a kernel model, whose weights contain training rows. Start from a neural network or a linear model",
            _ when model.Heads.Any(head => head.Type is FeatureType.Representation) =>
                "it outputs a representation (an embedding). Start from a model that predicts a target",
            _ => null,
        };

    private static InputPlan Plan(InputPlan input, TrainingConfig config, PlanReading reading)
    {
        if (input.FindEncoder() is not { } encoder)
            return input;

        var file = config.Encoders.FirstOrDefault(file => file.Encoder.Onnx.Hex == encoder.Hash)
            ?? throw new InvalidDataException($"its encoder {encoder.Version} no longer exists");
        var wasTuned = ParameterNames.OfTuning(input).Any();
        if (config.Lora is null && wasTuned)
            return input;

        // A multiplier for a frozen encoder can only mean that it should be trained.
        var isNamed = config.StartFrom!.Rates.Any(rate =>
            rate.Value > 0 && LearningRateMultipliers.Covers($"inputs.{input.Name}", rate.Key)
        );
        if (config.Lora is null && !isNamed)
            return input with { Tuning = null };

        var tuned = EncoderTuning.WithGraph(input, TrainableGraph.Of(file.Read()), config, reading);
        if (!reading.Failed && !EncoderTuning.KeepsTunedWeights(tuned, input))
            reading.ReportKey(
                "lora",
                $"{config.StartFrom.Model} fine-tuned the encoder of '{input.Name}' with {EncoderTuning.SettingOf(input.Tuning!.Graph!)}, and other adapters would discard those weights. Remove this setting to continue with them."
            );

        return tuned;
    }
}
