namespace OrleansMl.Engines.Torch.Training;

/// <summary>The state of one output's online baseline; part of a checkpoint.</summary>
internal sealed record BaselineSums
{
    /// <summary>Events by class index; empty for a number.</summary>
    public required long[] Classes { get; init; }

    /// <summary>The prediction for the next event: a class index, or the mean.</summary>
    public double Prediction { get; set; }

    /// <summary>The number of scored events.</summary>
    public long Rows { get; set; }

    /// <summary>The number of correct predictions, or the sum of the absolute errors.</summary>
    public double Score { get; set; }

    /// <summary>The sum over the steps of the model's gain over the baseline.</summary>
    public double Gain { get; set; }

    /// <summary>The sum of the squares of these gains.</summary>
    public double SquaredGain { get; set; }
}
