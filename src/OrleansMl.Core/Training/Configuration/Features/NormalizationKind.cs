namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>Normalization between a dense layer and its activation.</summary>
public enum NormalizationKind
{
    None,

    /// <summary>Over the batch.</summary>
    Batch,

    /// <summary>Over the features.</summary>
    Layer,
}
