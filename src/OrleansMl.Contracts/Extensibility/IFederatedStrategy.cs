using System.Collections.ObjectModel;

namespace OrleansMl.Contracts.Extensibility;

/// <summary>
/// A server optimizer that a host adds with <c>AddOrleansMlStrategy</c>. It turns a round's aggregated update into new weights.
/// One instance serves all jobs and threads. It must be deterministic, because a round is aggregated again after a crash.
/// </summary>
public interface IFederatedStrategy
{
    /// <summary>The keys that a job may set under <c>strategy.parameters</c>, with their default values.</summary>
    IReadOnlyDictionary<string, double> Defaults => ReadOnlyDictionary<string, double>.Empty;

    /// <summary>How many values per weight are stored between rounds, 0 to 8. Momentum needs one, and Adam needs two.</summary>
    int StateCount => 0;

    /// <summary>Validates a job's parameters, including the defaults, when the job is submitted or changed.</summary>
    /// <exception cref="InvalidInputException">Throw this exception to reject the job.</exception>
    void Validate(IReadOnlyDictionary<string, double> parameters) { }

    /// <summary>Updates a slice of the weights and its state in place. Slices arrive concurrently and in any order.</summary>
    void Apply(WeightSlice slice);
}
