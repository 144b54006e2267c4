using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Submission;

/// <summary>Checks at submission that devices can train a job's model. Implemented by the silo, which has the model's files.</summary>
public interface IStartCheck
{
    /// <summary>Checks the start version, if it exists already, and the keys that say what is trained.</summary>
    /// <exception cref="InvalidInputException">Devices cannot train the model. The message names the key or the operator.</exception>
    Task CheckAsync(FederatedSpec spec, CancellationToken cancellationToken);

    /// <summary>Checks whether a job with the strategy <c>newton</c> could start: its version is linear, and a silo can build its graph.</summary>
    Task<bool> CanUseNewtonAsync(FederatedSpec spec, CancellationToken cancellationToken);

    /// <summary>Checks that the job's evaluations will have the metrics that its conditions name.</summary>
    /// <exception cref="InvalidInputException">A metric is unknown. The message suggests the nearest name.</exception>
    Task CheckConditionsAsync(FederatedSpec spec, CancellationToken cancellationToken);
}
