using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>How devices encode their updates.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UpdateEncodingSpec")]
public sealed record UpdateEncodingSpec
{
    /// <summary>The encoding.</summary>
    [Id(0)]
    [Key("How an update's values are encoded.")]
    public UpdateEncoding Encoding { get; init; }

    /// <summary>
    /// The fraction of the update's values that a device sends, above 0 and at most 1. The fraction applies only to the
    /// <see cref="UpdateEncoding.TopK"/> and <see cref="UpdateEncoding.RandomMask"/> encodings.
    /// </summary>
    [Id(1)]
    [Key(
        "The fraction of an update's values that the device sends.",
        For = "top_k random_mask",
        Required = true
    )]
    [Range(0, 1, Above = true)]
    public double Share { get; init; } = 1;
}
