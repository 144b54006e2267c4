using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Trust;

namespace OrleansMl.Contracts.Federated;

/// <summary>
/// A device whose requests your backend passes on, keyed by your own ID for it. In a cluster with projects, begin the ID with the
/// project's name and a dot. The backend authenticates the device; the cluster stores only a hash of the ID. Every call is safe to retry
/// from any silo or client. <c>RelayAsync</c> in the package OrleansMl.Client maps the device SDKs' requests to these methods.
/// </summary>
/// <remarks>Methods throw <see cref="DeviceRejectedException"/> where the device protocol rejects a request, and <see cref="UnavailableException"/> during a failover.</remarks>
[Alias("oml.IFederatedClientGrain")]
[ClientAccess(Permission.Operate, OwnerOnly = true)]
[GrainResource(ResourceKind.FederatedJob)]
public interface IFederatedClientGrain : IGrainWithStringKey
{
    /// <summary>The maximum size of a chunk of a file or an update, in bytes. A larger message would delay other calls on its connection.</summary>
    const int MaxChunkBytes = 1 << 20;

    /// <summary>Registers the device, or adds labels to those of a registered one.</summary>
    /// <param name="labels">Up to 16 labels by which jobs select devices.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="InvalidInputException">The labels are invalid, or the ID has more than 256 characters.</exception>
    /// <exception cref="DeviceRejectedException">The device was forgotten; see <see cref="RejoinAsync"/>.</exception>
    [Alias("Enrol")]
    Task<FederatedClientStatus> EnrolAsync(
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    );

    /// <summary>Performs <see cref="EnrolAsync"/> even for a forgotten device. Call it only when the user asks to take part again.</summary>
    /// <inheritdoc cref="EnrolAsync" path="/param"/>
    [Alias("Rejoin")]
    Task<FederatedClientStatus> RejoinAsync(
        IReadOnlyDictionary<string, string> labels,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the device's participation and privacy spending, or null if it is not enrolled.</summary>
    [Alias("Get")]
    Task<FederatedClientStatus?> GetAsync(CancellationToken cancellationToken);

    /// <summary>
    /// Erases the device's labels, history and updates, and denies its requests until <see cref="RejoinAsync"/>. Finished rounds keep
    /// their sums. The hash of the ID, the privacy spending and any block are kept for <c>OrleansMl:Federated:Devices:ForgottenDays</c>.
    /// </summary>
    /// <returns>A warning if a round in progress can no longer leave out the device's update; otherwise an empty string.</returns>
    [Alias("Forget")]
    Task<string> ForgetAsync(CancellationToken cancellationToken);

    /// <summary>Returns a task, or how long the device must sleep. A request waits for a task for at most 15 seconds.</summary>
    [Alias("CheckIn")]
    Task<CheckInResponse> CheckInAsync(CheckInRequest request, CancellationToken cancellationToken);

    /// <summary>Returns a job's latest model, also after the job has ended.</summary>
    /// <exception cref="NotFoundException">The job does not exist, or the device's labels do not match it.</exception>
    [Alias("GetModel")]
    Task<CurrentModel> GetModelAsync(string job, CancellationToken cancellationToken);

    /// <summary>Returns the device's version of <c>MODEL@ALIAS</c>, and the model's current job.</summary>
    /// <exception cref="NotFoundException">The model does not exist, or is not published to the device.</exception>
    [Alias("GetAliasedModel")]
    Task<AliasedModel> GetAliasedModelAsync(string reference, CancellationToken cancellationToken);

    /// <summary>Reads up to <see cref="MaxChunkBytes"/> of the manifest, graphs or current weights of a job, or of <c>MODEL@ALIAS</c>.</summary>
    /// <exception cref="NotFoundException">The job does not publish this file.</exception>
    [Alias("ReadFile")]
    Task<FileChunk> ReadFileAsync(
        string job,
        ArtifactId file,
        long offset,
        int count,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the plan of a task from <see cref="CheckInAsync"/>.</summary>
    [Alias("GetPlan")]
    Task<DevicePlan> GetPlanAsync(string task, CancellationToken cancellationToken);

    /// <summary>Reads up to <see cref="MaxChunkBytes"/> of the weights that a task starts from.</summary>
    [Alias("ReadWeights")]
    Task<FileChunk> ReadWeightsAsync(
        string task,
        long offset,
        int count,
        CancellationToken cancellationToken
    );

    /// <summary>
    /// Adds a chunk to a task's update, and submits the update once it is complete. An update counts once, however often it is sent. If a
    /// silo has lost earlier chunks, <see cref="UpdateUpload.Received"/> says where to continue.
    /// </summary>
    [Alias("SubmitUpdate")]
    Task<UpdateUpload> SubmitUpdateAsync(
        string task,
        UpdatePart chunk,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the number of bytes received of an incomplete update.</summary>
    [Alias("GetReceived")]
    Task<long> GetReceivedAsync(
        string task,
        ArtifactId sha256,
        CancellationToken cancellationToken
    );

    /// <summary>Relays the device's message for a step of secure aggregation: <c>keys</c>, <c>shares</c>, <c>consistency</c> or <c>unmask</c>.</summary>
    [Alias("SendStep")]
    Task SendStepAsync(
        string task,
        string step,
        ReadOnlyMemory<byte> message,
        CancellationToken cancellationToken
    );

    /// <summary>Returns the device's input for a step of secure aggregation, or null if the previous step is still open after about 15 seconds.</summary>
    /// <exception cref="ConflictException">The device missed a step, or the round failed.</exception>
    [Alias("WaitStep")]
    Task<byte[]?> WaitStepAsync(string task, string step, CancellationToken cancellationToken);
}
