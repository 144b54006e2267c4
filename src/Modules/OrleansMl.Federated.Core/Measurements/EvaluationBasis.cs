namespace OrleansMl.Federated.Core.Measurements;

/// <summary>What a job knows about an evaluation besides its sums.</summary>
public sealed record EvaluationBasis(EvaluatedDevices Devices)
{
    /// <summary>Whether the job continues what devices have learned, so that a small gain may only be the quirks of today's devices.</summary>
    public bool IsContinued { get; init; }

    /// <summary>The job's examples over its start's. A model that has seen more is more often better, and needs less evidence.</summary>
    public double Growth { get; init; } = 1;

    /// <summary>Whether the scored weights ignore the job's new inputs.</summary>
    public bool IsWithoutNew { get; init; }

    /// <summary>The standard deviation of one example's gain in loss, or null if it is unknown.</summary>
    public double? Distance { get; init; }

    /// <summary>Returns the independent observations. The sums do not show how alike one person's gains are, so a device counts as one.</summary>
    internal double CountPeople(MeasuredSums sums) =>
        Math.Max(
            1,
            Devices is EvaluatedDevices.Population ? sums.Examples
                : sums.Noise > 0 ? sums.Devices
                : sums.Examples / sums.ExamplesPerDevice
        );
}
