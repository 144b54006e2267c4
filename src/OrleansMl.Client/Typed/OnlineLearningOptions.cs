namespace OrleansMl.Client.Typed;

/// <summary>Options for learning from a topic.</summary>
public sealed record OnlineLearningOptions
{
    /// <summary>A new version is registered after this many events. Default 10,000.</summary>
    public int? VersionEvery { get; init; }

    /// <summary>The dataset that the model was trained on. Default: the model's name.</summary>
    public string? Dataset { get; init; }

    /// <summary>The run's ID. Default: the model's name followed by <c>-online</c>, so that every silo can call this at startup.</summary>
    public string? RunId { get; init; }

    /// <summary>Further top-level keys of the training configuration. Each one replaces the key that these options would generate.</summary>
    public string? Yaml { get; init; }
}
