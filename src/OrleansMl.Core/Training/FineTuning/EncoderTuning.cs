using OrleansMl.Core.Graphs;
using OrleansMl.Core.Preprocessing;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.WarmStart;

namespace OrleansMl.Core.Training.FineTuning;

/// <summary>Plans the pretrained encoders that run in every training step, because they are fine-tuned or their images are augmented.</summary>
internal static class EncoderTuning
{
    /// <summary>Returns whether an input's embeddings change between steps, and so cannot be cached.</summary>
    public static bool IsNeeded(TrainingConfig config, InputFeatureConfig input) =>
        input.Encoder.Kind is EncoderKind.Pretrained
        && (
            config.TrainsEncoder(input)
            || (input.Type is FeatureType.Image && config.Trainer.Augmentation is not null)
        );

    /// <summary>Reports the settings that need fixed embeddings.</summary>
    public static void Check(TrainingConfig config, PlanReading reading)
    {
        if (!config.Inputs.Any(input => IsNeeded(config, input)))
            return;

        if (config.Family.SelectingKey is { } key)
            reading.ReportKey(
                key,
                "an encoder with 'trainable', 'lora' or augmentation needs a single network that is trained by gradient descent; remove this setting, or use a frozen encoder."
            );
    }

    /// <summary>Adds the encoder's graph to a planned input, if training has to run it.</summary>
    /// <param name="input">The input, planned as if its encoder were frozen.</param>
    /// <param name="config">The configuration.</param>
    /// <param name="index">The input's position in it.</param>
    /// <param name="start">The start version, or null.</param>
    /// <param name="reading">Receives the errors.</param>
    public static InputPlan Plan(
        InputPlan input,
        TrainingConfig config,
        int index,
        ModelStart? start,
        PlanReading reading
    )
    {
        var feature = config.Inputs[index];
        var path = $"input_features[{index}]";
        // Without the file, only the configuration is being checked. The worker plans again with it.
        if (config.EncoderOf(feature) is not { Open: not null } file)
            return input;

        var then =
            start?.Input(input.Name) is { } earlier
            && WarmStartTransforms.Continue(input.Transform, earlier.Transform) is not null
                ? earlier
                : null;
        try
        {
            if (IsNeeded(config, feature))
                input = WithGraph(
                    input,
                    TrainableGraph.Of(file.Read()),
                    config.TrainsEncoder(feature) ? config : null,
                    reading
                );
        }
        catch (InvalidDataException error)
        {
            reading.ReportKey(
                path,
                "encoder",
                $"{file.Encoder.Version} can be used only frozen and without augmentation, because {error.Message}"
            );
        }

        if (then is not null && !reading.Failed && !KeepsTunedWeights(input, then))
            reading.ReportKey(
                path,
                "encoder",
                $"{start!.Version} fine-tuned this encoder with {SettingOf(then.Tuning!.Graph!)}, and other settings would discard those weights. Use the same setting. To freeze the fine-tuned encoder, also set start_from.rates to {{ inputs.{input.Name}: 0 }}."
            );
        return input;
    }

    /// <summary>Returns a note for each encoder that training runs.</summary>
    public static IEnumerable<string> Notes(ModelPlan model)
    {
        foreach (var input in model.Inputs)
        {
            if (
                input
                is not {
                    Tuning: { Graph: { } graph } tuning,
                    Transform: VectorTransform { Encoder.Version: var version }
                }
            )
                continue;

            yield return graph.AllWeights().Any()
                ? $"Fine-tuning the encoder {version} of the input '{input.Name}': {ParameterCount.Of(tuning):N0} {(graph.Adapters.Count > 0 ? "adapter " : "")}parameters are trained."
                : $"The input '{input.Name}' uses the frozen encoder {version}. Because the images are augmented, they are encoded again in every epoch.";
        }
    }

    /// <summary>Adds the encoder's graph to an input. Without <paramref name="training"/>, its weights are frozen.</summary>
    public static InputPlan WithGraph(
        InputPlan input,
        TrainableGraph source,
        TrainingConfig? training,
        PlanReading reading
    )
    {
        if (source.FindObstacle([Encoders.Output]) is { } obstacle)
            throw new InvalidDataException($"{obstacle}.");

        var vector = (VectorTransform)input.Transform;
        var (feature, bound) = PreprocessedInputs.Plan(
            source,
            PreprocessedInputs.Of(source.Model).Single(),
            input.Name,
            input.Source!
        );
        var readout = new GraphReadout(Encoders.Output, GraphPooling.Flatten, vector.Length);

        // The multipliers name parts of the whole network. Batch normalization keeps its statistics, which small batches would degrade.
        var weights = training is null
            ? null
            : new GraphWeightPlanner(
                training with
                {
                    StartFrom = new() { Model = vector.Encoder!.Version },
                },
                source,
                [Encoders.Output],
                [],
                reading
            );
        var graph = new GraphPlan(
            [bound],
            [GraphHead.Of(readout)],
            weights?.Trained() ?? [],
            weights?.Adapters() ?? []
        )
        {
            IsRowByRow = vector.Encoder!.IsRowByRow,
        };
        if (training is not null && !reading.Failed && !graph.AllWeights().Any())
            throw new InvalidDataException("its file marks all weights as frozen.");

        return input with
        {
            Tuning = new ModelPlan([feature], [], vector.Length, []) { Graph = graph },
        };
    }

    /// <summary>Returns whether an input has all the weights and adapters that an earlier one trained.</summary>
    public static bool KeepsTunedWeights(InputPlan now, InputPlan then)
    {
        return !Describe(then).Except(Describe(now)).Any();

        static IEnumerable<(string, int, float)> Describe(InputPlan input) =>
            input.Tuning?.Graph is { } graph
                ? graph
                    .Weights.Select(weight => (weight.Name, 0, 0f))
                    .Concat(
                        graph.Adapters.Select(adapter =>
                            (adapter.Matrix.Name, adapter.Rank, adapter.Scale)
                        )
                    )
                : [];
    }

    /// <summary>Names the setting that an encoder was fine-tuned with.</summary>
    public static string SettingOf(GraphPlan graph) =>
        graph.Adapters is [var first, ..]
            ? $"'lora' (rank {first.Rank}, alpha {first.Scale * first.Rank}, {graph.Adapters.Count} adapters)"
            : "'trainable: true' and no 'lora'";
}
