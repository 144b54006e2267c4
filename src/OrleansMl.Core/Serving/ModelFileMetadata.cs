namespace OrleansMl.Core.Serving;

/// <summary>What a look into a model's file tells beside its signature.</summary>
/// <param name="Texts">Some of the texts that its graph knows, such as the words of an encoder: what it is tried with.</param>
/// <param name="Integers">Some of the whole numbers that its encoders know.</param>
/// <param name="Coupling">The type of an operator that makes one figure of all that is run together, so that no answer is a caller's own; null: none was seen.</param>
public sealed record ModelFileMetadata(
    IReadOnlyList<string> Texts,
    IReadOnlyList<long> Integers,
    string? Coupling
)
{
    /// <summary>Of a file that nobody looked into.</summary>
    public static ModelFileMetadata None { get; } = new([], [], null);

    /// <summary>By input, some categories of the one-hot encoder that it feeds, which may reject all other values.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<string>> Categories { get; init; } =
        new Dictionary<string, IReadOnlyList<string>>();
}
