namespace OrleansMl.Contracts.Serving.Events;

/// <summary>How an event's JSON becomes a model's input.</summary>
public sealed record EventMapping
{
    /// <summary>The payload format. Default <see cref="EventInputFormat.Instance"/>.</summary>
    public EventInputFormat Format { get; init; } = EventInputFormat.Instance;

    /// <summary>
    /// The dot-separated path to the model's input within the event's JSON, such as <c>payload.features</c>. An empty path selects
    /// the whole payload.
    /// </summary>
    public string Path { get; init; } = "";

    /// <summary>
    /// Where to find each model input in the event's JSON. Each entry is a path relative to <see cref="Path"/>. Leave the mapping empty
    /// if the JSON fields are named like the model's inputs. The mapping applies only to the format
    /// <see cref="EventInputFormat.Instance"/>.
    /// </summary>
    public IReadOnlyDictionary<string, string> Fields { get; init; } =
        new Dictionary<string, string>();
}
