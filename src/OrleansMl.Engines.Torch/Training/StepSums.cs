namespace OrleansMl.Engines.Torch.Training;

/// <summary>Metric sums over training steps. Checkpointed, so that a resumed epoch reports all its steps.</summary>
internal sealed record StepSums
{
    /// <summary>Σ mean loss × rows.</summary>
    public double Loss { get; set; }

    /// <summary>Rows in the loss.</summary>
    public long Rows { get; set; }

    /// <summary>Per head: rows classified correctly (category, binary) or matched (representation), or Σ |error| in the target's unit (number).</summary>
    public required double[] Scores { get; init; }

    /// <summary>Rows in the scores.</summary>
    public long ScoredRows { get; set; }

    public static StepSums Empty(int heads) => new() { Scores = new double[heads] };

    public void Add(StepSums other)
    {
        Loss += other.Loss;
        Rows += other.Rows;
        ScoredRows += other.ScoredRows;
        for (var i = 0; i < Scores.Length; i++)
            Scores[i] += other.Scores[i];
    }
}
