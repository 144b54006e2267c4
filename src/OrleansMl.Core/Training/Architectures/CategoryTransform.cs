using System.Text.Json.Serialization;

namespace OrleansMl.Core.Training.Architectures;

/// <summary>BYTES N×1 (text) or INT64 N×1 → index N: position in Values + 1, 0 for unknown or missing (an empty text; long.MinValue). Boolean and date columns are text, spelled by <see cref="Datasets.CategoryText"/>.</summary>
/// <param name="FromInteger">Whether raw values are INT64; Values are then their invariant text.</param>
/// <param name="Values">The vocabulary; an empty string represents the missing value.</param>
/// <param name="AllowsMissing">Whether requests may omit the value because the dataset has missing values.</param>
public sealed record CategoryTransform(
    bool FromInteger,
    IReadOnlyList<string> Values,
    bool AllowsMissing = false
) : InputTransform
{
    /// <summary>Whether the vocabulary has every value of the training rows.</summary>
    public bool Complete { get; init; }

    /// <summary>The number of target means that follow the index among the features of trees.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int MeansPerValue { get; init; }

    /// <summary>Indices × <see cref="MeansPerValue"/>: how far each value's mean target is from the overall mean. Null, which counts as all 0, until the trees are fitted.</summary>
    public IReadOnlyList<float>? TargetMeans { get; init; }

    /// <summary>Writes the features that trees get for an index.</summary>
    public void WriteForTrees(int index, Span<float> destination)
    {
        destination[0] = index;
        for (var i = 0; i < MeansPerValue; i++)
            destination[1 + i] = TargetMeans?[(index * MeansPerValue) + i] ?? 0;
    }
}
