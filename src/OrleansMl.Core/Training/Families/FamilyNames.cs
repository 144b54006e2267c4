using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Configuration.Kinds;

namespace OrleansMl.Core.Training.Families;

/// <summary>Names the kind of model that a configuration trains.</summary>
public static class FamilyNames
{
    /// <summary>Gradient-boosted trees.</summary>
    public const string BoostedTrees = "boosted trees";

    /// <summary>Linear or logistic regression.</summary>
    public const string Linear = "linear model";

    /// <summary>Kernel ridge regression.</summary>
    public const string Kernel = "kernel model";

    /// <summary>Any other network.</summary>
    public const string Network = "neural network";

    /// <summary>A model whose layers are those of its start version, which may be an imported graph.</summary>
    public const string FineTuned = "fine-tuned model";

    /// <summary>Returns the name, in lower case.</summary>
    public static string Of(TrainingConfig config)
    {
        ArgumentNullException.ThrowIfNull(config);
        return config.ModelType switch
        {
            ModelType.Trees => config.Trees.ExtraTrees ? "extra trees" : BoostedTrees,
            ModelType.Ensemble => "ensemble",
            _ when config.StartFrom is not null && !config.HasKey("combiner") => FineTuned,
            _ when config.Combiner.Kind is CombinerKind.Kernel => Kernel,
            _ when config.Inputs.Any(input =>
                    input is { Type: FeatureType.Image, Encoder.Kind: not EncoderKind.Flatten }
                ) => Network,
            _ => SolverDefaults.IsLinear(config) ? Linear : Network,
        };
    }
}
