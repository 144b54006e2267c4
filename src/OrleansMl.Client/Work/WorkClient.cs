using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Work;

/// <summary>Manages background tasks, such as dataset imports and custom tasks registered on the silos.</summary>
public sealed class WorkClient : IWorkClient
{
    private const string Root = "api/v1/work";
    private readonly GatewayTransport _transport;

    internal WorkClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Submits a task. The task is stored durably before the method returns.</summary>
    /// <param name="kind">The kind of task. It must be registered on the silos, and clients must be allowed to submit it.</param>
    /// <param name="document">The task's parameters as YAML or JSON. The available keys depend on the kind of task.</param>
    /// <param name="workId">
    /// The task's ID. Submitting the same ID and request again returns the existing task. By default, the client generates an ID and reuses
    /// it when it retries the request.
    /// </param>
    /// <param name="priority">The scheduling priority, from -100 to 100. Work with a higher priority runs sooner.</param>
    /// <param name="keepFor">How long the task is kept after it ends, from one minute to 3,650 days. The default retention depends on the kind of task.</param>
    /// <param name="accelerator">
    /// The type of device on which the task runs: <c>auto</c>, <c>cpu</c> or <c>cuda</c>. By default, the kind
    /// of task determines where the task runs.
    /// </param>
    /// <param name="slots">The number of compute slots (CPU or GPU devices) that the task occupies, 1 to 256.</param>
    /// <param name="again">Whether to run the task even if an identical one has already run.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the task may already have been accepted.</param>
    /// <exception cref="OrleansMlException">
    /// The document is invalid (<c>invalid_config</c>, with error locations), or clients may not submit this kind of task
    /// (<c>invalid_input</c>). The exception is also thrown if the task ID belongs to a different request (<c>conflict</c>) or the cluster
    /// does not respond.
    /// </exception>
    public Task<WorkSnapshot> SubmitAsync(
        string kind,
        string document,
        string? workId = null,
        int priority = 0,
        TimeSpan? keepFor = null,
        string? accelerator = null,
        int slots = 1,
        bool again = false,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return Path(kind)
            .With("workId", workId ?? CommandId.New(_transport.Options.TimeProvider))
            .With("priority", priority)
            .With("keepSeconds", keepFor is { } keep ? (int)keep.TotalSeconds : null)
            .With("accelerator", accelerator)
            .With("slots", slots)
            .With("again", again ? true : null)
            .PostAsync<WorkSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Lists tasks, newest first.</summary>
    /// <param name="phases">The phases (task states) to include. Pass null or an empty list to include all tasks.</param>
    /// <param name="limit">The maximum number of results.</param>
    /// <param name="cancellationToken">Cancels the listing.</param>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<WorkSummary> ListAsync(
        IReadOnlyCollection<WorkPhase>? phases = null,
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At(Root)
            .With("status", phases is { Count: > 0 } ? string.Join(',', phases) : null)
            .ListAsync<WorkSummary>(limit, cancellationToken);

    /// <summary>Gets a task.</summary>
    /// <exception cref="OrleansMlException">The task does not exist, or the cluster did not respond.</exception>
    public Task<WorkSnapshot> GetAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => Path(work).GetAsync<WorkSnapshot>(cancellationToken);

    /// <summary>Streams a task's current state and each later state, until the task ends.</summary>
    /// <exception cref="OrleansMlException">The task does not exist, or the cluster did not respond.</exception>
    public IAsyncEnumerable<WorkSnapshot> WatchAsync(
        string work,
        CancellationToken cancellationToken = default
    ) =>
        Path(work)
            .FollowAsync<WorkSnapshot>(
                seen => seen.Revision,
                seen => seen.Phase >= WorkPhase.Succeeded,
                cancellationToken
            );

    /// <summary>Requests cancellation of a task. Cancelling a finished task has no effect.</summary>
    /// <exception cref="OrleansMlException">The task does not exist, or the cluster did not respond.</exception>
    public Task<WorkSnapshot> CancelAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => Path(work).Add("cancel").PostAsync<WorkSnapshot>(cancellationToken);

    /// <summary>Requeues a failed or cancelled task, which resumes from its checkpoint.</summary>
    /// <exception cref="OrleansMlException">The task does not exist, the task is not in a failed or cancelled state (<c>conflict</c>), or the cluster did not respond.</exception>
    public Task<WorkSnapshot> ResumeAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => Path(work).Add("resume").PostAsync<WorkSnapshot>(cancellationToken);

    /// <summary>Downloads one of a task's output files, and verifies the file's SHA-256.</summary>
    /// <param name="work">The task.</param>
    /// <param name="file">The name of the task's file.</param>
    /// <param name="path">The target path.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">The task or file does not exist, or the cluster did not respond.</exception>
    public Task<long> DownloadAsync(
        string work,
        string file,
        string path,
        CancellationToken cancellationToken = default
    ) => Path(work).Add("files", file).DownloadAsync(path, cancellationToken);

    private GatewayPath Path(string name) => _transport.At(Root).Add(name);
}
