namespace OrleansMl.Gateway.Serving.OpenInference;

/// <summary>The inputs and outputs of a model version.</summary>
internal sealed record ModelMetadata
{
    /// <summary>The model name.</summary>
    public required string Name { get; init; }

    /// <summary>The model version.</summary>
    public required IReadOnlyList<string> Versions { get; init; }

    /// <summary>The runtime that executes the model.</summary>
    public required string Platform { get; init; }

    /// <summary>The input tensors.</summary>
    public required IReadOnlyList<TensorMetadata> Inputs { get; init; }

    /// <summary>The output tensors.</summary>
    public required IReadOnlyList<TensorMetadata> Outputs { get; init; }
}
