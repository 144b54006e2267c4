using System.Text.Json;
using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Gateway.Serving.Explanations;

/// <summary>The rows to explain, and the background to compare them with.</summary>
internal sealed record ShapBody
{
    /// <summary>The rows to explain: an array in the form of a prediction request's instances.</summary>
    public required JsonElement Instances { get; init; }

    /// <summary>1 to 1,000 rows in the same form, such as a random sample of the training data.</summary>
    public required JsonElement Background { get; init; }

    /// <summary>What to explain, and how.</summary>
    public ShapOptions? Options { get; init; }
}
