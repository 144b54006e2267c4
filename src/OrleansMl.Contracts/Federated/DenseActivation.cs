namespace OrleansMl.Contracts.Federated;

/// <summary>The activation function of a dense layer.</summary>
public enum DenseActivation
{
    /// <summary>No activation.</summary>
    None = 0,

    /// <summary>The ReLU function, max(0, x).</summary>
    Relu = 1,

    /// <summary>The GELU function, x·Φ(x), computed with the error function.</summary>
    Gelu = 2,

    /// <summary>The SiLU function, x·σ(x).</summary>
    Silu = 3,

    /// <summary>The hyperbolic tangent, tanh x.</summary>
    Tanh = 4,

    /// <summary>The sigmoid function, 1 / (1 + e⁻ˣ).</summary>
    Sigmoid = 5,
}
