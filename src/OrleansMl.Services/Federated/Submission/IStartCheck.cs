using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Services.Federated.Submission;

/// <summary>Checks at submission that devices can train a job's model. Implemented by the silo, which has the model's files.</summary>
public interface IStartCheck
{
    /// <summary>Checks the start version, if it exists already, and the keys that say what is trained.</summary>
    /// <exception cref="InvalidInputException">Devices cannot train the model. The message names the key or the operator.</exception>
    Task CheckAsync(FederatedSpec spec, CancellationToken cancellationToken);
}
