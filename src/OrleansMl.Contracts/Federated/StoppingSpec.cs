using OrleansMl.Contracts.Documents;

namespace OrleansMl.Contracts.Federated;

/// <summary>The conditions under which a federated job ends.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.StoppingSpec")]
public sealed record StoppingSpec
{
    /// <summary>The number of successful rounds after which the job ends. With 0, the job only evaluates or collects statistics.</summary>
    [Id(0)]
    [Key(
        "The job ends after this many successful training rounds. With 0, it only evaluates its initial model on the devices."
    )]
    [Range(0, 1_000_000)]
    public required int Rounds { get; init; }

    /// <summary>
    /// Stopping conditions on the latest metrics, written in the same syntax as promotion rules. The job ends as soon as any stopping
    /// condition is true.
    /// </summary>
    [Id(1)]
    [Key(
        "The job ends as soon as its latest metrics meet any of these conditions. The syntax is the same as in promotion rules."
    )]
    [Count(0, 32)]
    [Text("a condition such as 'accuracy >= 0.85'", 1_000)]
    public IReadOnlyList<string> When { get; init; } = [];

    /// <summary>The job fails after this many consecutive failed rounds.</summary>
    [Id(2)]
    [Key("The job fails after this many consecutive failed rounds.")]
    [Range(1, 10_000)]
    public int FailedRounds { get; init; } = DefaultFailedRounds;

    /// <summary>
    /// Whether rounds with too few devices count towards <see cref="FailedRounds"/>. If <c>FailWithoutDevices</c> is false, the job waits
    /// for devices indefinitely.
    /// </summary>
    [Id(3)]
    [Key(
        "Count rounds with too few devices towards 'failed_rounds'. Otherwise, the job waits for devices indefinitely."
    )]
    public bool FailWithoutDevices { get; init; }

    /// <summary>The value of <see cref="FailedRounds"/> that applies if the job definition does not set one.</summary>
    public const int DefaultFailedRounds = 10;
}
