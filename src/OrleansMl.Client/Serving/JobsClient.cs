using OrleansMl.Contracts.Serving.Jobs;
using static System.FormattableString;

namespace OrleansMl.Client.Serving;

/// <summary>Manages long-running inference jobs, which score whole datasets or process slow requests in the background.</summary>
public sealed class JobsClient : IJobsClient
{
    private const string Root = "api/v1/jobs";
    private readonly GatewayTransport _transport;

    internal JobsClient(GatewayTransport transport) => _transport = transport;

    /// <summary>Submits a job that scores a dataset. The job is stored durably before the method returns.</summary>
    /// <param name="document">
    /// The job's definition as YAML or JSON, with the keys <c>model</c>, <c>dataset</c>, <c>split</c>, <c>keep</c>, <c>prefix</c> and
    /// <c>output</c>.
    /// </param>
    /// <param name="jobId">
    /// The job's ID. Submitting the same ID and request again returns the existing job. By default, the client generates an ID and reuses
    /// it when it retries the request.
    /// </param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the job may already have been accepted.</param>
    /// <exception cref="OrleansMlException">
    /// The document is invalid (<c>invalid_config</c>, with error locations), or the dataset's rows do not match the model's inputs
    /// (<c>invalid_input</c>). The exception is also thrown if the job ID belongs to a different request (<c>conflict</c>) or the cluster
    /// does not respond.
    /// </exception>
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

    /// <summary>Submits an Open Inference Protocol request to run in the background. The job is stored durably before the method returns.</summary>
    /// <param name="model">The model.</param>
    /// <param name="request">The request as UTF-8 encoded JSON.</param>
    /// <param name="reference">
    /// The version, given as a version number, an alias or <c>latest</c>. An alias or <c>latest</c> is resolved to a version when the job
    /// is submitted.
    /// </param>
    /// <param name="keepFor">How long the response is kept after the job ends.</param>
    /// <param name="jobId">The job's ID. By default, the client generates an ID and reuses it when it retries the request.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the job may already have been accepted.</param>
    /// <exception cref="OrleansMlException">
    /// The tensors do not match the model's inputs (<c>invalid_input</c>), the model does not exist, or the cluster did not respond.
    /// </exception>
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
    /// <exception cref="OrleansMlException">The job does not exist, or the cluster did not respond.</exception>
    public Task<InferenceJobSnapshot> GetAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => Path(job).GetAsync<InferenceJobSnapshot>(cancellationToken);

    /// <summary>Streams a job's current state and each later state, until the job ends.</summary>
    /// <exception cref="OrleansMlException">The job does not exist, or the cluster did not respond.</exception>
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

    /// <summary>Requests cancellation of a job. Cancelling a finished job has no effect.</summary>
    /// <exception cref="OrleansMlException">The job does not exist, or the cluster did not respond.</exception>
    public Task<InferenceJobSnapshot> CancelAsync(
        string job,
        CancellationToken cancellationToken = default
    ) => Path(job).Add("cancel").PostAsync<InferenceJobSnapshot>(cancellationToken);

    /// <summary>Saves a job's response as Open Inference Protocol JSON. The file is written atomically.</summary>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">The job does not exist or has no result, or the cluster did not respond.</exception>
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

    /// <summary>Downloads one of the Parquet files (parts) that hold a scored dataset, and verifies the file's SHA-256.</summary>
    /// <param name="job">The job.</param>
    /// <param name="part">The zero-based index of the part. The parts are numbered in the order of the dataset's rows.</param>
    /// <param name="path">The target path.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <returns>The file's size in bytes.</returns>
    /// <exception cref="OrleansMlException">The job or part does not exist, or the cluster did not respond.</exception>
    public Task<long> DownloadPartAsync(
        string job,
        int part,
        string path,
        CancellationToken cancellationToken = default
    ) => Path(job).Add("parts", Invariant($"{part}")).DownloadAsync(path, cancellationToken);

    private string NewId() => CommandId.New(_transport.Options.TimeProvider);

    private GatewayPath Path(string job) => _transport.At(Root).Add(job);
}
