using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Work;

/// <summary>Manages background tasks of any kind registered on the silos, such as dataset imports and custom kinds.</summary>
public sealed class WorkClient : IWorkClient
{
    private const string Root = "api/v1/work";
    private readonly GatewayTransport _transport;

    internal WorkClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Submits a task; it is durable when this returns.</summary>
    /// <param name="kind">The task kind, which must be registered on the silos and allow submission by clients.</param>
    /// <param name="document">The task's parameters as YAML or JSON, with the keys that its kind defines.</param>
    /// <param name="workId">The task's ID: the same ID with the same request returns the same task. Default: a new ID, reused for all attempts.</param>
    /// <param name="priority">The priority, -100 to 100; higher values run sooner.</param>
    /// <param name="keepFor">How long the task is kept after it ends, a minute to 3,650 days. Default: set by its kind.</param>
    /// <param name="accelerator"><c>auto</c>, <c>cpu</c> or <c>cuda</c> runs the task in a training slot of that type. By default, the task's kind determines which slots it uses.</param>
    /// <param name="slots">The number of slots that the task occupies, 1 to 256.</param>
    /// <param name="again">Whether to run the task even if an identical one has already run.</param>
    /// <param name="cancellationToken">Cancels the wait; the task may have been accepted.</param>
    /// <exception cref="OrleansMlException">The document is invalid (<c>invalid_config</c>, with error locations), clients may not submit this kind of task (<c>invalid_input</c>), the ID belongs to a different request (<c>conflict</c>), or the cluster did not respond.</exception>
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
    /// <param name="phases">The phases to include; empty or null: all.</param>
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
    /// <exception cref="OrleansMlException">No such task, or no response.</exception>
    public Task<WorkSnapshot> GetAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => Path(work).GetAsync<WorkSnapshot>(cancellationToken);

    /// <summary>Streams a task's states, from the current to the final one.</summary>
    /// <exception cref="OrleansMlException">No such task, or no response.</exception>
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

    /// <summary>Requests cancellation of a task. Has no effect on a finished task.</summary>
    /// <exception cref="OrleansMlException">No such task, or no response.</exception>
    public Task<WorkSnapshot> CancelAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => Path(work).Add("cancel").PostAsync<WorkSnapshot>(cancellationToken);

    /// <summary>Requeues a failed or cancelled task, which resumes from its checkpoint.</summary>
    /// <exception cref="OrleansMlException">No such task, <c>conflict</c> if it is neither failed nor cancelled, or no response.</exception>
    public Task<WorkSnapshot> ResumeAsync(
        string work,
        CancellationToken cancellationToken = default
    ) => Path(work).Add("resume").PostAsync<WorkSnapshot>(cancellationToken);

    /// <summary>Downloads a file that a task produced and verifies its SHA-256.</summary>
    /// <param name="work">The task.</param>
    /// <param name="file">The name of the task's file.</param>
    /// <param name="path">The target path.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">No such task or file, or no response.</exception>
    public Task<long> DownloadAsync(
        string work,
        string file,
        string path,
        CancellationToken cancellationToken = default
    ) => Path(work).Add("files", file).DownloadAsync(path, cancellationToken);

    private GatewayPath Path(string name) => _transport.At(Root).Add(name);
}
