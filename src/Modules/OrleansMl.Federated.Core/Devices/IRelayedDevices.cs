using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Federated.Core.Devices;

/// <summary>The device protocol for a device that a backend has authenticated. The methods are those of <see cref="IFederatedClientGrain"/>.</summary>
public interface IRelayedDevices
{
    Task<CheckInResponse> CheckInAsync(
        DeviceClaims device,
        CheckInRequest request,
        CancellationToken cancellationToken
    );

    Task<CurrentModel> GetModelAsync(
        DeviceClaims device,
        string job,
        CancellationToken cancellationToken
    );

    Task<AliasedModel> GetAliasedModelAsync(
        DeviceClaims device,
        string reference,
        CancellationToken cancellationToken
    );

    Task<FileChunk> ReadFileAsync(
        DeviceClaims device,
        string job,
        ArtifactId file,
        long offset,
        int count,
        CancellationToken cancellationToken
    );

    Task<DevicePlan> GetPlanAsync(
        DeviceClaims device,
        string task,
        CancellationToken cancellationToken
    );

    Task<FileChunk> ReadWeightsAsync(
        DeviceClaims device,
        string task,
        long offset,
        int count,
        CancellationToken cancellationToken
    );

    Task<UpdateUpload> SubmitUpdateAsync(
        DeviceClaims device,
        string task,
        UpdatePart chunk,
        CancellationToken cancellationToken
    );

    Task<long> GetReceivedAsync(
        DeviceClaims device,
        string task,
        ArtifactId sha256,
        CancellationToken cancellationToken
    );

    Task SendStepAsync(
        DeviceClaims device,
        string task,
        string step,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    );

    Task<byte[]?> WaitStepAsync(
        DeviceClaims device,
        string task,
        string step,
        CancellationToken cancellationToken
    );
}
