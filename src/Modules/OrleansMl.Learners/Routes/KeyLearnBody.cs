using System.Text.Json;

namespace OrleansMl.Learners.Routes;

/// <summary>An event of one key.</summary>
internal sealed record KeyLearnBody
{
    /// <summary>The key: a string or a number, or an array of them for several fields.</summary>
    public required JsonElement Key { get; init; }

    /// <summary>An object with the model's inputs and the actual value, or with a detector's time and value.</summary>
    public required JsonElement Data { get; init; }

    /// <summary>The event's ID. Without one, a repeated request is learned twice.</summary>
    public string? Id { get; init; }
}
