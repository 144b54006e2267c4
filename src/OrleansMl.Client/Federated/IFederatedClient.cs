using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Federated;

/// <summary>The interface of <see cref="FederatedClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IFederatedClient
{
    /// <inheritdoc cref="FederatedClient.OpenDeviceAsync"/>
    Task<DeviceSession> OpenDeviceAsync(
        DeviceSessionOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.CreateEnrolmentTokenAsync"/>
    Task<string> CreateEnrolmentTokenAsync(
        TimeSpan lifetime,
        string? project = null,
        IReadOnlyDictionary<string, string>? labels = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.SubmitAsync"/>
    Task<FederatedJobSnapshot> SubmitAsync(
        string document,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.SimulateAsync"/>
    Task<WorkSnapshot> SimulateAsync(
        SimulationRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.ListAsync"/>
    IAsyncEnumerable<FederatedJobSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.GetAsync"/>
    Task<FederatedJobSnapshot> GetAsync(string job, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="FederatedClient.WaitAsync"/>
    Task<FederatedJobSnapshot> WaitAsync(
        string job,
        long seen,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.GetRoundsAsync"/>
    Task<IReadOnlyList<RoundRecord>> GetRoundsAsync(
        string job,
        int from = 1,
        int limit = 100,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.UpdateAsync"/>
    Task<FederatedJobSnapshot> UpdateAsync(
        string job,
        string document,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.ForgetDeviceAsync"/>
    Task<string?> ForgetDeviceAsync(long device, CancellationToken cancellationToken = default);

    /// <inheritdoc cref="FederatedClient.PauseAsync"/>
    Task<FederatedJobSnapshot> PauseAsync(
        string job,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.ResumeAsync"/>
    Task<FederatedJobSnapshot> ResumeAsync(
        string job,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="FederatedClient.CancelAsync"/>
    Task<FederatedJobSnapshot> CancelAsync(
        string job,
        CancellationToken cancellationToken = default
    );
}
