using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core;

/// <summary>Validates and stores updates from a gateway and records them in the round's ledger.</summary>
public interface IUpdateIntake
{
    /// <summary>Submits an update. Once accepted, it counts despite any crash. Idempotent.</summary>
    /// <exception cref="Contracts.OverloadedException">Too many updates are queued. Nothing was written.</exception>
    /// <exception cref="Contracts.UnavailableException">The database or the round's silo is unavailable. The device may retry.</exception>
    Task<UpdateResponse> SubmitAsync(
        TaskClaims task,
        UpdateBody body,
        CancellationToken cancellationToken
    );
}
