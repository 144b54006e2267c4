namespace OrleansMl.Contracts.Federated;

/// <summary>How a round's devices are chosen.</summary>
public enum CohortSelection
{
    /// <summary>Devices are selected in the order in which they check in.</summary>
    Arrival = 0,

    /// <summary>A fixed number of devices is sampled from all eligible devices. Sampled reserves replace those that do not check in.</summary>
    Sample = 1,

    /// <summary>Each eligible device is sampled independently of all other devices.</summary>
    Poisson = 2,
}
