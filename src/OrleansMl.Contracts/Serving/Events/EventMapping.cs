namespace OrleansMl.Contracts.Serving.Events;

/// <summary>How an event's JSON becomes a model's input.</summary>
public sealed record EventMapping
{
    /// <summary>The payload format. Default <see cref="EventInputFormat.Instance"/>.</summary>
    public EventInputFormat Format { get; init; } = EventInputFormat.Instance;

    /// <summary>The dot-separated path to the input, such as <c>payload.features</c>; empty for the whole payload.</summary>
    public string Path { get; init; } = "";

    /// <summary>With <see cref="EventInputFormat.Instance"/>, maps each model input to the path of its value below <see cref="Path"/>; empty if members have the inputs' names.</summary>
    public IReadOnlyDictionary<string, string> Fields { get; init; } =
        new Dictionary<string, string>();
}
