using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Core.Serving.Routing;

/// <summary>Supplies routing data from the model grains.</summary>
public interface IModelSource
{
    /// <summary>Returns the model, or null if it does not exist.</summary>
    Task<ModelSnapshot?> FindAsync(string model, CancellationToken cancellationToken);

    Task<ServingPolicySnapshot> GetPolicyAsync(string model, CancellationToken cancellationToken);

    /// <summary>Returns the current traffic routing, or null if the policy has no traffic section.</summary>
    Task<TrafficRouting?> GetTrafficAsync(string model, CancellationToken cancellationToken);

    /// <summary>A version's record, or null.</summary>
    Task<ModelVersionSnapshot?> FindVersionAsync(
        ModelVersionId version,
        CancellationToken cancellationToken
    );
}
