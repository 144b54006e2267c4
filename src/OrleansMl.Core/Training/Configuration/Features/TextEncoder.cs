using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration.Features;

/// <summary>The encoder of a text input.</summary>
public sealed record TextEncoder : EncoderConfig
{
    /// <inheritdoc/>
    [Key("The encoder type.", Name = "type")]
    [Words("passthrough", "mlp", "pretrained")]
    public override EncoderKind Kind { get; init; } = EncoderKind.Passthrough;

    /// <inheritdoc/>
    [Key("Widths of the dense layers.", For = "mlp")]
    public override IReadOnlyList<int> Hidden { get; init; } = [64];
}
