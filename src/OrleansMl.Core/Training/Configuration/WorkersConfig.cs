using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>Data-parallel training settings. Each slot takes local steps on its own partition, then the updates are aggregated.</summary>
public sealed record WorkersConfig
{
    /// <summary>The maximum number of slots.</summary>
    public const int MaxSlots = 256;

    /// <summary>The number of slots, on any silos.</summary>
    [Key("Number of training slots to use. The slots may be on different silos.")]
    [Range(1, MaxSlots)]
    public required int Count { get; init; }

    /// <summary>The number of local steps between aggregations.</summary>
    [Key(
        "Number of local steps that each worker takes before the workers' updates are averaged.",
        Unset = "1% of a worker's total steps, clamped to between 10 and 500"
    )]
    [Range(1, 1_000_000)]
    public int? Steps { get; init; }

    /// <summary>Returns the local steps per round, given each slot's total steps.</summary>
    public int StepsOf(long all) => Steps ?? (int)Math.Clamp(all / 100, 10, 500);

    /// <summary>The encoding of updates.</summary>
    [Key(
        "How updates are encoded: with 32, 8 or 4 bits per weight. The quantization error is carried into the next update."
    )]
    [Words("float32", "int8", "int4")]
    public string Encoding { get; init; } = "int8";

    /// <summary>The outer optimizer's learning rate.</summary>
    [Key(
        "The learning rate of the outer optimizer, which applies the workers' averaged update to the shared weights."
    )]
    [Range(0, 10, Above = true)]
    public double LearningRate { get; init; } = 0.7;

    /// <summary>The outer optimizer's Nesterov momentum.</summary>
    [Key(
        "The Nesterov momentum of the outer optimizer, which applies the workers' averaged update."
    )]
    [Range(0, 1, Below = true)]
    public double Momentum { get; init; } = 0.9;
}
