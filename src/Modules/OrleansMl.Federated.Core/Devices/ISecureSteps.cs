using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>Routes secure aggregation messages from a gateway to the leaf that coordinates the device's group. See <see cref="SecureStepNames"/> for the steps.</summary>
public interface ISecureSteps
{
    /// <summary>Submits a device's message for a step. An accepted message is durable. Idempotent.</summary>
    /// <exception cref="Contracts.UnavailableException">The database or the leaf's silo is unavailable. The device may retry.</exception>
    Task<UpdateResponse> SendAsync(
        TaskClaims task,
        string step,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    );

    /// <summary>Waits for a device's input to a step. Returns null if the previous step is still open after about 15 s.</summary>
    /// <exception cref="Contracts.ConflictException">The device missed a step or the round failed, so it cannot continue.</exception>
    Task<ReadOnlyMemory<byte>?> WaitAsync(
        TaskClaims task,
        string step,
        CancellationToken cancellationToken
    );
}
