using System.Text.Json;

namespace OrleansMl.Learners.Routes;

/// <summary>Asks for the predictions of one key.</summary>
internal sealed record KeyPredictBody
{
    /// <summary>The key: a string or a number, or an array of them for several fields.</summary>
    public required JsonElement Key { get; init; }

    /// <summary>1 to 1,000 objects with the model's inputs, or with a detector's time and value.</summary>
    public required IReadOnlyList<JsonElement> Instances { get; init; }

    /// <summary>Whether each prediction lists the parts that add up to it.</summary>
    public bool Explain { get; init; }
}
