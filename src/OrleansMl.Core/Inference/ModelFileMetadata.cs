namespace OrleansMl.Core.Inference;

/// <summary>Metadata found by inspecting a model file, in addition to its signature.</summary>
/// <param name="Texts">A sample of the graph's strings, such as an encoder's vocabulary, used as probe values.</param>
/// <param name="Integers">A sample of the integers in the graph's encoders.</param>
/// <param name="Coupling">The type of an operator that aggregates over the whole batch, making one caller's output depend on others; null if none was found.</param>
public sealed record ModelFileMetadata(
    IReadOnlyList<string> Texts,
    IReadOnlyList<long> Integers,
    string? Coupling
)
{
    /// <summary>The metadata of a file that was not inspected.</summary>
    public static ModelFileMetadata None { get; } = new([], [], null);

    /// <summary>By input, some categories of the one-hot encoder that it feeds, which may reject all other values.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Categories { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();
}
