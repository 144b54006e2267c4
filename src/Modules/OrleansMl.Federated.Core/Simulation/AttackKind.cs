namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Simulated poisoning attacks on federated training.</summary>
public enum AttackKind
{
    /// <summary>No attack.</summary>
    None = 0,

    /// <summary>Trains with reversed labels: the last class for the first, and so on.</summary>
    LabelFlip = 1,

    /// <summary>Negates the update.</summary>
    SignFlip = 2,

    /// <summary>Scales the update up.</summary>
    Scaled = 3,

    /// <summary>Trains the model to assign triggered examples to a target class, and scales the update up (Bagdasaryan et al. 2020, section 3).</summary>
    Backdoor = 4,

    /// <summary>All attackers send updates in the same data-independent direction, so that similarity-based rules favor them.</summary>
    Colluding = 5,
}
