namespace OrleansMl.Contracts.Federated;

/// <summary>The phase of a round.</summary>
public enum RoundPhase
{
    /// <summary>Devices are training, and updates are accepted.</summary>
    Open = 0,

    /// <summary>The round no longer accepts updates, and the server is adding up those that it accepted.</summary>
    Sealing = 1,

    /// <summary>The new weights are being computed.</summary>
    Combining = 2,

    /// <summary>The new weights are being registered as a model version.</summary>
    Registering = 3,

    /// <summary>The round has finished, and the next round starts from its weights.</summary>
    Done = 4,

    /// <summary>The round has ended without changing the weights.</summary>
    Failed = 5,
}
