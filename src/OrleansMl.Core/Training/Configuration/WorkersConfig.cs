using OrleansMl.Contracts.Documents;

namespace OrleansMl.Core.Training.Configuration;

/// <summary>How slots train one model together: each takes steps on its own part of the rows, then their changes are summed.</summary>
public sealed record WorkersConfig
{
    /// <summary>The most slots.</summary>
    public const int Most = 256;

    /// <summary>Slots, of any silos.</summary>
    [Key("Number of training slots to use. The slots may be on different silos.")]
    [Range(1, Most)]
    public required int Count { get; init; }

    /// <summary>Steps between two sums.</summary>
    [Key(
        "Number of local steps that each worker takes before the workers' updates are averaged.",
        Unset = "1% of a worker's total steps, clamped to between 10 and 500"
    )]
    [Range(1, 1_000_000)]
    public int? Steps { get; init; }

    /// <summary>Steps between two sums of a training in which each slot takes so many.</summary>
    public int StepsOf(long all) => Steps ?? (int)Math.Clamp(all / 100, 10, 500);

    /// <summary>How changes are sent.</summary>
    [Key(
        "How updates are encoded: with 32, 8 or 4 bits per weight. The quantization error is carried into the next update."
    )]
    [Words("float32", "int8", "int4")]
    public string Encoding { get; init; } = "int8";

    /// <summary>How far the summed change goes.</summary>
    [Key(
        "The learning rate of the outer optimizer, which applies the workers' averaged update to the shared weights."
    )]
    [Range(0, 10, Above = true)]
    public double LearningRate { get; init; } = 0.7;

    /// <summary>How much of the last sums goes on.</summary>
    [Key(
        "The Nesterov momentum of the outer optimizer, which applies the workers' averaged update."
    )]
    [Range(0, 1, Below = true)]
    public double Momentum { get; init; } = 0.9;
}
