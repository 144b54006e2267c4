using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The settings for serving stateful sequences of requests, which are identified by a <c>sequence_id</c>. The requests of a sequence
/// run one at a time, and each request receives the state left by the previous request. A sequence stays on the model version that
/// served its first request. If the serving policy has no <c>sequences</c> section, the sequence parameters of
/// requests are ignored.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.SequencePolicy")]
public sealed record SequencePolicy
{
    /// <summary>
    /// The state tensors of a sequence, 1 to 64. Each state tensor is a model output that is passed as an input to the sequence's
    /// next request.
    /// </summary>
    [Id(0)]
    public IReadOnlyList<SequenceStateSpec> States { get; init; } = [];

    /// <summary>
    /// Whether a request can start a sequence without setting <c>sequence_start</c>. If true, an expired sequence silently restarts from
    /// the initial state on its next request.
    /// </summary>
    /// <value>The default is false, so the first request of a new or expired sequence must set <c>sequence_start</c>.</value>
    [Id(1)]
    public bool ImplicitStart { get; init; }

    /// <summary>Whether the response includes the model outputs that carry the sequence's state.</summary>
    /// <value>The default is false.</value>
    [Id(2)]
    public bool ReturnState { get; init; }

    /// <summary>The number of idle seconds after which a sequence expires and its state is deleted, 1 to 604,800.</summary>
    /// <value>The default is 300.</value>
    [Id(3)]
    [Range(1, 604_800)]
    public int IdleSeconds { get; init; } = 300;

    /// <summary>
    /// The maximum number of active sequences of the model in the cluster, 1 to 1,000,000. At the limit, a request that would start
    /// another sequence is rejected (429).
    /// </summary>
    /// <value>The default is 10,000.</value>
    [Id(4)]
    [Range(1, 1_000_000)]
    public int MaxSequences { get; init; } = 10_000;

    /// <summary>
    /// The maximum size of a sequence's state, 1 byte to 1 MiB. A sequence's state is written to the database on every request. If a
    /// request would make the state too large, the request is rejected and has no effect.
    /// </summary>
    /// <value>The default is 64 KiB.</value>
    [Id(5)]
    [Range(1, 1 << 20)]
    public int MaxStateBytes { get; init; } = 64 << 10;

    /// <summary>
    /// The number of recent responses that each sequence stores so that requests can be retried, 1 to 64. A response is stored only
    /// if its request has a request ID or a <c>sequence_step</c>. A repeated request gets its stored response and is not applied
    /// twice.
    /// </summary>
    /// <value>The default is 8.</value>
    [Id(6)]
    [Range(1, 64)]
    public int KeptAnswers { get; init; } = 8;

    /// <summary>
    /// The maximum total size of the responses that a sequence stores for retries, 1 byte to 1 MiB. The oldest stored responses are
    /// evicted first. If a request has an ID and its response is too large to store, the request is rejected. The sequence's state then
    /// stays unchanged.
    /// </summary>
    /// <value>The default is 64 KiB.</value>
    [Id(7)]
    [Range(1, 1 << 20)]
    public int MaxAnswerBytes { get; init; } = 64 << 10;

    /// <summary>The maximum number of queued requests per sequence, 1 to 10,000; further requests are rejected (429).</summary>
    /// <value>The default is 64.</value>
    [Id(8)]
    [Range(1, 10_000)]
    public int MaxWaiting { get; init; } = 64;
}
