using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// How requests with a <c>sequence_id</c> are served: one at a time, by the version that served the sequence's first request, and
/// with the state left by the previous request. Without this section, sequence parameters are ignored.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.SequencePolicy")]
public sealed record SequencePolicy
{
    /// <summary>The model outputs that feed inputs of the next request, 1 to 64.</summary>
    [Id(0)]
    public IReadOnlyList<SequenceStateSpec> States { get; init; } = [];

    /// <summary>
    /// Whether a request for an inactive sequence starts it without <c>sequence_start</c>. If true, a request for an expired sequence
    /// restarts it from the initial state, without an error.
    /// </summary>
    /// <value>The default is false: such a request is rejected.</value>
    [Id(1)]
    public bool ImplicitStart { get; init; }

    /// <summary>Whether the response includes the state outputs.</summary>
    /// <value>The default is false.</value>
    [Id(2)]
    public bool ReturnState { get; init; }

    /// <summary>The number of idle seconds after which a sequence expires and its state is deleted, 1 to 604,800.</summary>
    /// <value>The default is 300.</value>
    [Id(3)]
    [Range(1, 604_800)]
    public int IdleSeconds { get; init; } = 300;

    /// <summary>The maximum number of active sequences of the model in the cluster, 1 to 1,000,000; further sequences are rejected (429).</summary>
    /// <value>The default is 10,000.</value>
    [Id(4)]
    [Range(1, 1_000_000)]
    public int MaxSequences { get; init; } = 10_000;

    /// <summary>
    /// The maximum size of a sequence's state, 1 byte to 1 MiB. The state is written to the database on every request. A request that
    /// exceeds the limit is rejected and has no effect.
    /// </summary>
    /// <value>The default is 64 KiB.</value>
    [Id(5)]
    [Range(1, 1 << 20)]
    public int MaxStateBytes { get; init; } = 64 << 10;

    /// <summary>
    /// The number of responses stored with the state for requests with a request ID or <c>sequence_step</c>, 1 to 64. A repeated request
    /// gets its stored response and is not applied twice.
    /// </summary>
    /// <value>The default is 8.</value>
    [Id(6)]
    [Range(1, 64)]
    public int KeptAnswers { get; init; } = 8;

    /// <summary>
    /// The maximum total size of the stored responses, 1 byte to 1 MiB; the oldest are evicted first. A request with an ID whose response
    /// alone exceeds the limit is rejected and has no effect.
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
