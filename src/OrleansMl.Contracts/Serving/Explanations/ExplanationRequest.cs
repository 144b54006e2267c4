namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>
/// A request to explain each input row (<c>parameters.explain</c>). The response has these additional outputs:
/// <c>explanation_INPUT</c> (FP32: the contribution of each feature, element or patch), <c>explanation_value</c> and
/// <c>explanation_base</c> (the explained output for the row and for the baseline) and <c>explanation_target</c> (INT64: the index of
/// the explained output element). For a classifier, <c>explained_class</c> (BYTES) is the label of the explained class.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.ExplanationRequest")]
public sealed record ExplanationRequest
{
    /// <summary>The method.</summary>
    /// <value>The default is <c>occlusion</c>.</value>
    [Id(0)]
    public ExplanationMethod Method { get; init; }

    /// <summary>
    /// The number of sampled feature permutations for <c>shapley-sampling</c>, 1 to 10,000. Each permutation costs about one model
    /// evaluation per feature.
    /// </summary>
    /// <value>The default is 16.</value>
    [Id(1)]
    public int Samples { get; init; } = 16;

    /// <summary>The value that replaces a masked feature.</summary>
    /// <value>The default is <c>mean</c>.</value>
    [Id(2)]
    public ExplanationBaseline Baseline { get; init; }

    /// <summary>The output to explain; null selects the probabilities if present, otherwise the first numeric output.</summary>
    [Id(3)]
    public string? Output { get; init; }

    /// <summary>The index of the element in the output row, from 0; null selects the predicted class, or else the largest element.</summary>
    [Id(4)]
    public int? Target { get; init; }

    /// <summary>The seed for the permutations. The same seed gives the same values.</summary>
    [Id(5)]
    public long Seed { get; init; } = 42;

    /// <summary>
    /// The size of a patch, which is masked as one feature. For images, this is the side length in pixels; for vectors, the number of
    /// adjacent elements. By default, an image is divided into at most 7 × 7 patches, and each vector element is a separate feature.
    /// </summary>
    [Id(6)]
    public int? Patch { get; init; }

    /// <summary>
    /// The label of the class to explain, instead of <see cref="Target"/>. Null selects the predicted class, which follows the decision
    /// threshold; for a binary output, null selects true.
    /// </summary>
    [Id(7)]
    public string? Class { get; init; }
}
