namespace OrleansMl.Devices;

/// <summary>The result of fitting a device's personal weights.</summary>
public sealed record Personalization
{
    /// <summary>The mean loss on the device's examples with the earlier weights.</summary>
    public double LossBefore { get; init; }

    /// <summary>The mean loss with the fitted weights.</summary>
    public double LossAfter { get; init; }

    /// <summary>The number of examples that do not fit the model.</summary>
    public int Skipped { get; init; }

    /// <summary>Whether the loss fell. Otherwise, the device keeps its earlier weights.</summary>
    public bool Improved => LossAfter < LossBefore;
}
