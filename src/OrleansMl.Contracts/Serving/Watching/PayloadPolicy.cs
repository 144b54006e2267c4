using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving.Watching;

/// <summary>The settings for logging the inputs and outputs of live requests to a dataset.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.PayloadPolicy")]
public sealed record PayloadPolicy
{
    /// <summary>The fraction of requests to log, above 0 and at most 1. Requests are sampled by a hash of their ID.</summary>
    /// <value>The default is 0.01.</value>
    [Id(0)]
    [Range(0, 1, Above = true)]
    public double Sample { get; init; } = 0.01;

    /// <summary>
    /// The name of the dataset that receives the logged requests. If null, the dataset is named after the model, as in
    /// <c>churn-payloads</c>.
    /// </summary>
    [Id(1)]
    public string? Dataset { get; init; }

    /// <summary>The inputs and outputs to omit from the log for privacy; at most 1,000.</summary>
    [Id(2)]
    public IReadOnlyList<string> Exclude { get; init; } = [];

    /// <summary>Whether the caller's name is logged.</summary>
    /// <value>The default is false.</value>
    [Id(3)]
    public bool Caller { get; init; }

    /// <summary>How many rows a silo buffers before writing them to the dataset as a new shard, 1 to 1,000,000.</summary>
    /// <value>The default is 10,000.</value>
    [Id(4)]
    [Range(1, 1_000_000)]
    public int FlushRows { get; init; } = 10_000;

    /// <summary>
    /// The flush interval in seconds, 1 to 86,400. After this time, a silo writes its buffered rows to the dataset, even if there are
    /// only a few. If a silo is
    /// killed, it loses at most the rows that it logged during one flush interval.
    /// </summary>
    /// <value>The default is 300.</value>
    [Id(5)]
    [Range(1, 86_400)]
    public int FlushSeconds { get; init; } = 300;

    /// <summary>
    /// The size limit of each silo's buffer for logged payloads, 64 KiB to 1 GiB. While the buffer is full, requests are served but not
    /// logged. Their payloads are counted as dropped.
    /// </summary>
    /// <value>The default is 32 MiB.</value>
    [Id(6)]
    [Range(64 << 10, 1 << 30)]
    public long MaxBufferedBytes { get; init; } = 32L << 20;

    /// <summary>
    /// The maximum number of rows in the dataset, 1 to 100,000,000. When the dataset reaches its row limit, its next version starts over
    /// with only the newest shard of rows.
    /// </summary>
    /// <value>The default is 1,000,000.</value>
    [Id(7)]
    [Range(1, 100_000_000)]
    public long MaxRows { get; init; } = 1_000_000;

    /// <summary>
    /// How many of the dataset's most recent versions to retain, 2 to 500. Older dataset versions are also retained if a run or model
    /// depends on them.
    /// </summary>
    /// <value>The default is 50.</value>
    [Id(8)]
    [Range(2, 500)]
    public int KeptVersions { get; init; } = 50;
}
