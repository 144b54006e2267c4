using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>How the inputs' features come together, and the dense layers after it.</summary>
public sealed record CombinerConfig : DenseConfig
{
    /// <summary>Which.</summary>
    [Key("How the encoded inputs are combined.", Name = "type")]
    public CombinerKind Kind { get; init; }

    /// <inheritdoc/>
    [Key("Widths of the dense layers applied to the concatenated features.", For = "concat")]
    public override IReadOnlyList<int> Hidden { get; init; } = [];
}
