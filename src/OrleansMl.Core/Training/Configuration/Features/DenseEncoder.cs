using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>How a number, flag, date, vector or tag list becomes features.</summary>
public sealed record DenseEncoder : EncoderConfig
{
    /// <inheritdoc/>
    [Key("The encoder type.", Name = "type")]
    [Words("passthrough", "mlp")]
    public override EncoderKind Kind { get; init; } = EncoderKind.Passthrough;

    /// <inheritdoc/>
    [Key("Widths of the dense layers.", For = "mlp")]
    public override IReadOnlyList<int> Hidden { get; init; } = [64];
}
