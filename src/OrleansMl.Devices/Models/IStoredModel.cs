using OrleansMl.Contracts.Federated;

namespace OrleansMl.Devices.Models;

/// <summary>The model that a device predicts with: a job's latest, or an alias's version. Callers hold the folder's gate for predictions.</summary>
internal interface IStoredModel
{
    /// <exception cref="InvalidOperationException">The device has no model yet.</exception>
    Task<CurrentModel> GetAsync(CancellationToken cancellationToken);

    /// <summary>Overwrites the model's personal tensors with the device's own.</summary>
    Task LoadPersonalAsync(ModelWeights weights, CancellationToken cancellationToken);

    Task SavePersonalAsync(ModelWeights weights, CancellationToken cancellationToken);
}
