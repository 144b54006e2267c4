using OrleansMl.Contracts;
using OrleansMl.Contracts.Documents;
using OrleansMl.Core.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Settings for online learning from an event stream instead of dataset rows.</summary>
public sealed record OnlineConfig
{
    /// <summary>The topic.</summary>
    [Key("The topic to train on. Its events are JSON objects with the dataset's columns.")]
    [Text(DocumentTexts.Resource, ResourceName.MaxLength, DocumentTexts.ResourcePattern)]
    public required string Topic { get; init; }

    /// <summary>The position at which to start reading.</summary>
    [Key(
        "Where to start reading the topic: 'earliest', 'latest' or a timestamp such as 2026-01-31T08:00:00Z. You can also give one position per partition, separated by commas."
    )]
    [Text("earliest, latest, a timestamp or partition positions", 1_000)]
    public string From { get; init; } = "earliest";

    /// <summary>The number of events after which the run ends.</summary>
    [Key(
        "Stop after this many events.",
        Unset = "no limit; the run continues until it is cancelled"
    )]
    [Range(1, 1_000_000_000_000)]
    public long? Events { get; init; }

    /// <summary>Events between two versions.</summary>
    [Key("A new model version is registered each time this many events have been processed.")]
    [Range(1, 1_000_000_000)]
    public long VersionEvery { get; init; } = 10_000;

    /// <summary>The number of events per evaluation window.</summary>
    [Key(
        "Number of events per evaluation window. The run remembers the weights from its best window so far. If the loss is clearly higher in a later window, the run tests the remembered weights on the same events. If they clearly beat the current weights, the run rolls back to them."
    )]
    [Range(10, 100_000)]
    public int Window { get; init; } = 1_000;
}
