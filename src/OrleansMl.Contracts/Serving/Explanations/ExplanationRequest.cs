namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>
/// A request to explain the prediction for each input row, sent as <c>parameters.explain</c>. The response then includes an extra
/// output <c>explanation_INPUT</c> (FP32) that holds the contribution of each feature, tensor element or image patch.
/// <c>explanation_value</c> holds the model's prediction for the row, and <c>explanation_base</c> holds its prediction for the
/// baseline input. <c>explanation_target</c> (INT64) says which element of the prediction was explained, such as a class index. For a
/// classifier, the output <c>explained_class</c> (BYTES) holds the label of the explained class. For a text that the model tokenizes,
/// <c>explained_words_INPUT</c> (BYTES) holds the word that each contribution belongs to.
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

    /// <summary>The replacement value for masked features. The explanation measures a feature's contribution by masking it.</summary>
    /// <value>The default is <c>mean</c>.</value>
    [Id(2)]
    public ExplanationBaseline Baseline { get; init; }

    /// <summary>
    /// The name of the model output to explain. Null selects the class probabilities. For a model without probabilities, null selects the
    /// first numeric output.
    /// </summary>
    [Id(3)]
    public string? Output { get; init; }

    /// <summary>
    /// The zero-based index of the output element to explain in each row. Null selects the predicted class, or the largest element if
    /// there is no predicted class.
    /// </summary>
    [Id(4)]
    public int? Target { get; init; }

    /// <summary>The random seed for sampling feature permutations. The same seed gives the same explanation.</summary>
    [Id(5)]
    public long Seed { get; init; } = 42;

    /// <summary>
    /// The size of a patch. A patch is a group of adjacent input values that the explanation treats as one feature. For images, the patch
    /// size is the side length in pixels. For vectors, the patch size is the number of adjacent elements. By default, an image is divided
    /// into at most 7 × 7 patches, and each vector element is a separate feature. An image file is divided into at most 5 × 5 patches
    /// after it is resized and cropped. For a text that the model tokenizes, the patch size is a number of words.
    /// </summary>
    [Id(6)]
    public int? Patch { get; init; }

    /// <summary>
    /// The label of the class to explain, as an alternative to the index in <see cref="Target"/>. Null selects the class that the model
    /// predicts, taking its decision threshold into account. For a binary output, however, null selects the class <c>true</c>.
    /// </summary>
    [Id(7)]
    public string? Class { get; init; }
}
