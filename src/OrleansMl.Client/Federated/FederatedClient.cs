using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Federated;

/// <summary>Manages federated jobs and opens device sessions. Devices need no API key.</summary>
public sealed class FederatedClient : IFederatedClient
{
    private const string Root = "api/v1/federated/jobs";
    private readonly GatewayTransport _transport;

    internal FederatedClient(GatewayTransport transport) => _transport = transport;

    /// <summary>
    /// Opens a session in which a device takes part in federated training. A device that saved its secret in an earlier session keeps its identity. Otherwise, it registers as a new device.
    /// </summary>
    /// <param name="options">The device's identity and store.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The cluster rejected the device or did not respond.</exception>
    public Task<DeviceSession> OpenDeviceAsync(
        DeviceSessionOptions? options = null,
        CancellationToken cancellationToken = default
    ) =>
        DeviceSession.OpenAsync(
            _transport,
            options ?? new DeviceSessionOptions(),
            cancellationToken
        );

    /// <summary>Creates a token with which any number of new devices can register. The caller needs the Operate permission.</summary>
    /// <param name="lifetime">How long the token is valid, from one minute to 365 days.</param>
    /// <param name="project">
    /// The project that the devices will train for. If omitted, it is your own project, provided that you belong to exactly one.
    /// Otherwise, it is the default project.
    /// </param>
    /// <param name="labels">The labels that the token gives to its devices, such as <c>region: eu</c>. Jobs select devices by their labels.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The token, to be set as <see cref="DeviceSessionOptions.EnrolmentToken"/>.</returns>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public async Task<string> CreateEnrolmentTokenAsync(
        TimeSpan lifetime,
        string? project = null,
        IReadOnlyDictionary<string, string>? labels = null,
        CancellationToken cancellationToken = default
    )
    {
        var request = new
        {
            ExpiresInSeconds = lifetime.TotalSeconds,
            Project = project,
            Labels = labels,
        };
        var response = await _transport
            .At("api/v1/federated/enrolments")
            .PostAsync<JsonElement>(GatewayContent.Json(request), cancellationToken);
        return response.GetProperty("token").GetString()!;
    }

    /// <summary>Starts a job. Submitting the same document again returns the same job.</summary>
    /// <param name="document">The job's definition as YAML or JSON. For an example, see examples/federated/federated-fashion.yaml.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the job may already have begun.</param>
    /// <exception cref="OrleansMlException">The definition is invalid (<c>invalid_config</c>, with the error locations), another job has the same name (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<FederatedJobSnapshot> SubmitAsync(
        string document,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .PostAsync<FederatedJobSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Starts a job for the devices of a local simulation.</summary>
    internal Task<FederatedJobSnapshot> SubmitSimulatedAsync(
        string document,
        CancellationToken cancellationToken
    ) =>
        _transport
            .At(Root)
            .With("simulated", "true")
            .PostAsync<FederatedJobSnapshot>(GatewayContent.Yaml(document), cancellationToken);

    /// <summary>
    /// Submits a job together with a task that simulates its devices on the cluster's compute slots. Follow or cancel the task with
    /// <see cref="OrleansMlClient.Work"/>. Repeating the request returns the same task, and resumes it if it failed or was cancelled.
    /// </summary>
    /// <param name="request">The simulation and its job.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the simulation may already have begun.</param>
    /// <exception cref="OrleansMlException">A document is invalid, the caller may not register devices, or the cluster did not respond.</exception>
    public Task<WorkSnapshot> SimulateAsync(
        SimulationRequest request,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        return _transport
            .At("api/v1/federated/simulations")
            .PostAsync<WorkSnapshot>(GatewayContent.Json(request), cancellationToken);
    }

    /// <summary>Lists jobs, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<FederatedJobSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => _transport.At(Root).ListAsync<FederatedJobSummary>(limit, cancellationToken);

    /// <summary>Gets a job.</summary>
    /// <exception cref="OrleansMlException">The job does not exist, or the cluster did not respond.</exception>
    public Task<FederatedJobSnapshot> GetAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => Path(job).GetAsync<FederatedJobSnapshot>(cancellationToken);

    /// <summary>Waits up to about 15 s for a job to change, and returns the job's state.</summary>
    /// <param name="job">The job.</param>
    /// <param name="seen">The last revision of the job's state that the caller has seen.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The job does not exist, or the cluster did not respond.</exception>
    public Task<FederatedJobSnapshot> WaitAsync(
        string job,
        long seen,
        CancellationToken cancellationToken = default
    ) =>
        _transport.SendAsync<FederatedJobSnapshot>(
            Path(job).With("wait", seen).Get() with
            {
                Waits = GatewayPath.LongestWait,
            },
            cancellationToken
        );

    /// <summary>Gets a job's completed rounds, in order.</summary>
    /// <param name="job">The job.</param>
    /// <param name="from">The number of the first round to return. Rounds are numbered from 1.</param>
    /// <param name="limit">The maximum number of rounds, 1 to 1,000.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="OrleansMlException">The job does not exist, or the cluster did not respond.</exception>
    public Task<IReadOnlyList<RoundRecord>> GetRoundsAsync(
        string job,
        int from = 1,
        int limit = 100,
        CancellationToken cancellationToken = default
    ) =>
        Path(job, "rounds")
            .With("from", from)
            .With("limit", limit)
            .GetAsync<IReadOnlyList<RoundRecord>>(cancellationToken);

    /// <summary>Replaces a job's definition from its next round on. The model, the strategy's type and the protections cannot change.</summary>
    /// <param name="job">The job.</param>
    /// <param name="document">The whole new definition, as YAML or JSON.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the job may already have changed.</param>
    /// <exception cref="OrleansMlException">The definition is invalid or changes a fixed setting, the job does not exist or has ended, or the cluster did not respond.</exception>
    public Task<FederatedJobSnapshot> UpdateAsync(
        string job,
        string document,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return Path(job)
            .PutAsync<FederatedJobSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Erases a device's labels, history and updates, and keeps it out until its app enrols it again. Repeating the call is harmless.</summary>
    /// <param name="device">The device's number.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the device may already have been forgotten.</param>
    /// <returns>A warning if a round in progress can no longer leave out the device's update; otherwise null.</returns>
    /// <exception cref="OrleansMlException">The device does not exist, or the cluster did not respond.</exception>
    public async Task<string?> ForgetDeviceAsync(
        long device,
        CancellationToken cancellationToken = default
    )
    {
        var response = await _transport
            .At("api/v1/federated/devices")
            .Add(device.ToString(CultureInfo.InvariantCulture), "forget")
            .PostAsync<DeviceForgotten>(cancellationToken);
        return response.Warning;
    }

    /// <summary>Pauses a job: the round in progress finishes, and no new round starts.</summary>
    /// <exception cref="OrleansMlException">The job does not exist or has ended, or the cluster did not respond.</exception>
    public Task<FederatedJobSnapshot> PauseAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => CommandAsync(job, "pause", cancellationToken);

    /// <summary>Resumes a paused, failed or cancelled job from its last weights. Repeating the call has no further effect.</summary>
    /// <exception cref="OrleansMlException">The job does not exist or has already succeeded, or the cluster did not respond.</exception>
    public Task<FederatedJobSnapshot> ResumeAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => CommandAsync(job, "resume", cancellationToken);

    /// <summary>Cancels a job and discards the round in progress. The job's last weights are registered as a model version. Cancelling a finished job has no effect.</summary>
    /// <exception cref="OrleansMlException">The job does not exist, or the cluster did not respond.</exception>
    public Task<FederatedJobSnapshot> CancelAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => CommandAsync(job, "cancel", cancellationToken);

    private Task<FederatedJobSnapshot> CommandAsync(
        string job,
        string command,
        CancellationToken cancellationToken
    ) => Path(job, command).PostAsync<FederatedJobSnapshot>(cancellationToken);

    private GatewayPath Path(params ReadOnlySpan<string> segments) =>
        _transport.At(Root).Add(segments);
}
