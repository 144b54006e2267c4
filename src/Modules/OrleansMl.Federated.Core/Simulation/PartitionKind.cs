namespace OrleansMl.Federated.Core.Simulation;

/// <summary>Ways to partition examples among devices.</summary>
public enum PartitionKind
{
    /// <summary>Every device has the same class distribution.</summary>
    Iid = 0,

    /// <summary>Devices receive shards of the examples sorted by class.</summary>
    Shards = 1,

    /// <summary>Each device has its own class distribution.</summary>
    Dirichlet = 2,

    /// <summary>Examples with the same value in a column stay together.</summary>
    Column = 3,
}
