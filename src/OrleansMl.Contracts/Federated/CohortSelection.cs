namespace OrleansMl.Contracts.Federated;

/// <summary>How a round's devices are chosen.</summary>
public enum CohortSelection
{
    /// <summary>Devices are selected in the order in which they check in.</summary>
    Arrival = 0,

    /// <summary>A fixed number of devices is sampled from all eligible devices when the round opens.</summary>
    Sample = 1,

    /// <summary>Each eligible device is sampled independently, as privacy amplification requires.</summary>
    Poisson = 2,
}
