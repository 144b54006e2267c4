using OrleansMl.Contracts.Serving.Jobs;

namespace OrleansMl.Client.Serving;

/// <summary>Long-running inference: batch scoring of datasets, and requests that take minutes.</summary>
public sealed class JobsClient : IJobsClient
{
    private const string Root = "api/v1/jobs";
    private readonly GatewayTransport _transport;

    internal JobsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Submits a job that scores a dataset; it is durable when this returns.</summary>
    /// <param name="document">YAML or JSON: model, dataset, split, keep, prefix, output.</param>
    /// <param name="jobId">The job's id: the same ID with the same request returns the same job. Default: a new ID, reused for all attempts.</param>
    /// <param name="cancellationToken">Cancels the wait; the job may have been accepted.</param>
    /// <exception cref="OrleansMlException"><c>invalid_config</c> with error locations in the document, <c>invalid_input</c> where the rows don't fit the model, <c>conflict</c> for an id taken by a different request. Also thrown if the server does not respond.</exception>
    public Task<InferenceJobSnapshot> SubmitAsync(
        string document,
        string? jobId = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(document);
        return _transport
            .At(Root)
            .With("jobId", jobId ?? NewId())
            .PostAsync<InferenceJobSnapshot>(GatewayContent.Yaml(document), cancellationToken);
    }

    /// <summary>Submits an Open Inference Protocol request to run in the background; it is durable when this returns.</summary>
    /// <param name="model">The model.</param>
    /// <param name="request">The request's JSON, UTF-8.</param>
    /// <param name="reference">A version number, an alias or <c>latest</c>; it is resolved now.</param>
    /// <param name="keepFor">How long the response is kept after the job ends.</param>
    /// <param name="jobId">The job's id. Default: a new ID, reused for all attempts.</param>
    /// <param name="cancellationToken">Cancels the wait; the job may have been accepted.</param>
    /// <exception cref="OrleansMlException"><c>invalid_input</c> where the tensors don't fit the model; no such model. Also thrown if the server does not respond.</exception>
    public Task<InferenceJobSnapshot> SubmitRequestAsync(
        string model,
        ReadOnlyMemory<byte> request,
        string? reference = null,
        TimeSpan? keepFor = null,
        string? jobId = null,
        CancellationToken cancellationToken = default
    ) =>
        _transport
            .At("api/v1/models")
            .Add(model, "jobs")
            .With("reference", reference)
            .With("keepSeconds", keepFor is { } keep ? (int)keep.TotalSeconds : null)
            .With("jobId", jobId ?? NewId())
            .PostAsync<InferenceJobSnapshot>(GatewayContent.JsonBytes(request), cancellationToken);

    /// <summary>Lists jobs, newest first.</summary>
    /// <exception cref="OrleansMlException">The cluster rejected the call or did not respond.</exception>
    public IAsyncEnumerable<InferenceJobSummary> ListAsync(
        int limit = int.MaxValue,
        CancellationToken cancellationToken = default
    ) => _transport.At(Root).ListAsync<InferenceJobSummary>(limit, cancellationToken);

    /// <summary>Gets a job.</summary>
    /// <exception cref="OrleansMlException">No such job, or no response.</exception>
    public Task<InferenceJobSnapshot> GetAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => Path(job).GetAsync<InferenceJobSnapshot>(cancellationToken);

    /// <summary>Streams a job's states, from the current to the final one.</summary>
    /// <exception cref="OrleansMlException">No such job, or no response.</exception>
    public IAsyncEnumerable<InferenceJobSnapshot> WatchAsync(
        string job,
        CancellationToken cancellationToken = default
    ) =>
        Path(job)
            .FollowAsync<InferenceJobSnapshot>(
                seen => seen.Revision,
                seen => seen.Phase is not (InferenceJobPhase.Queued or InferenceJobPhase.Running),
                cancellationToken
            );

    /// <summary>Requests cancellation of a job. Has no effect on a finished job.</summary>
    /// <exception cref="OrleansMlException">No such job, or no response.</exception>
    public Task<InferenceJobSnapshot> CancelAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => Path(job).Add("cancel").PostAsync<InferenceJobSnapshot>(cancellationToken);

    /// <summary>Saves a job's response as Open Inference Protocol JSON. The file is written atomically.</summary>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">No such job, or it has no result. Also thrown if the server does not respond.</exception>
    public async Task<long> SaveResultAsync(
        string job,
        string path,
        CancellationToken cancellationToken = default
    )
    {
        using var response = await _transport.SendAsync(
            Path(job).Add("result").Get() with
            {
                Transfer = true,
            },
            cancellationToken
        );
        var partial = path + ".partial";
        await using (var file = File.Create(partial))
            await response.Content.CopyToAsync(file, cancellationToken);
        File.Move(partial, path, overwrite: true);
        return new FileInfo(path).Length;
    }

    /// <summary>Downloads one Parquet part of a scored dataset and verifies its SHA-256.</summary>
    /// <param name="job">The job.</param>
    /// <param name="part">The zero-based index of the part. Parts are in row order.</param>
    /// <param name="path">The target path.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">No such job or part, or no response.</exception>
    public Task<long> DownloadPartAsync(
        string job,
        int part,
        string path,
        CancellationToken cancellationToken = default
    ) => Path(job).Add("parts", $"{part}").DownloadAsync(path, cancellationToken);

    private string NewId() => CommandId.New(_transport.Options.TimeProvider);

    private GatewayPath Path(string job) => _transport.At(Root).Add(job);
}
