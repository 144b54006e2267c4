using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Limits on gradients.</summary>
public sealed record ClippingConfig
{
    /// <summary>Largest global gradient norm.</summary>
    [Key("Maximum global norm of the gradients.")]
    [Range(0, 1e9, Above = true)]
    public double? Norm { get; init; }

    /// <summary>Largest absolute gradient element.</summary>
    [Key("Each gradient element is clipped to this maximum absolute value.")]
    [Range(0, 1e9, Above = true)]
    public double? Value { get; init; }
}
