using System.Text.Json;
using OrleansMl.Updates.Values;

namespace OrleansMl.Core.Tests.Values;

/// <summary>The vectors of <c>docs/reference/values.md</c>, which the Python and TypeScript SDKs pass too.</summary>
public sealed class ValueVectorTests
{
    private static readonly Vectors All = JsonSerializer.Deserialize<Vectors>(
        File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "value-vectors.json")),
        JsonSerializerOptions.Web
    )!;

    [Fact]
    public void Values_are_read_as_the_vectors_say() =>
        Assert.All(All.Values, vector =>
            Assert.Equal(
                vector,
                new Value(
                    vector.Raw,
                    ValueText.Normalize(vector.Raw),
                    ValueText.ToKey(vector.Raw),
                    ValueText.ToNumber(vector.Raw),
                    ValueText.ToInteger(vector.Raw),
                    ValueText.ToBoolean(vector.Raw),
                    ValueText.ToDate(vector.Raw) is { } date ? ValueText.Format(date) : null
                )
            )
        );

    [Fact]
    public void Categories_are_found_as_the_vectors_say() =>
        Assert.All(All.Categories, vector =>
            Assert.Equal(vector.Index, Vocabulary.Of(vector.Known).IndexOf(vector.Raw))
        );

    private sealed record Vectors(Value[] Values, Category[] Categories);

    private sealed record Value(
        string Raw,
        string Normalized,
        string Key,
        double? Number,
        long? Integer,
        bool? Boolean,
        string? Date
    );

    private sealed record Category(string[] Known, string Raw, int Index);
}
