namespace OrleansMl.Contracts.Federated;

/// <summary>The activation function of a dense layer.</summary>
public enum DenseActivation
{
    /// <summary>No activation.</summary>
    None = 0,

    /// <summary>max(0, x).</summary>
    Relu = 1,

    /// <summary>x·Φ(x), computed with the error function.</summary>
    Gelu = 2,

    /// <summary>x·σ(x).</summary>
    Silu = 3,

    /// <summary>tanh x.</summary>
    Tanh = 4,

    /// <summary>1 / (1 + e⁻ˣ).</summary>
    Sigmoid = 5,
}
