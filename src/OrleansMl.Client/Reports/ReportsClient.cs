using System.Text.Json;
using OrleansMl.Client.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Reports;

/// <summary>Computes, reads and compares model reports.</summary>
public sealed class ReportsClient : IReportsClient
{
    private readonly GatewayTransport _transport;
    private readonly WorkClient _work;

    internal ReportsClient(GatewayTransport transport) =>
        (_transport, _work) = (transport, new WorkClient(transport));

    /// <summary>Submits a report task; it is durable when this returns.</summary>
    /// <param name="request">The model and the options.</param>
    /// <param name="again">Whether to compute the report even if the stored one came from the same request.</param>
    /// <param name="cancellationToken">Cancels the wait; the task may have been accepted.</param>
    /// <exception cref="OrleansMlException">The request is invalid, or there was no response.</exception>
    public Task<WorkSnapshot> SubmitAsync(
        ReportRequest request,
        bool again = false,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(request);
        return _work.SubmitAsync(
            "report",
            request.ToJson(),
            again: again,
            cancellationToken: cancellationToken
        );
    }

    /// <summary>Submits a report task, waits for it and returns the report.</summary>
    /// <param name="request">The model and the options.</param>
    /// <param name="again">Whether to compute the report even if the stored one came from the same request.</param>
    /// <param name="progress">Receives the task's states.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the task.</param>
    /// <exception cref="OrleansMlException">The request is invalid, the task failed or was cancelled, or there was no response.</exception>
    public async Task<ModelReport> ComputeAsync(
        ReportRequest request,
        bool again = false,
        IProgress<WorkSnapshot>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        var task = await SubmitAsync(request, again, cancellationToken);
        await foreach (var state in _work.WatchAsync(task.Id, cancellationToken))
        {
            task = state;
            progress?.Report(state);
        }
        if (task.Phase is not WorkPhase.Succeeded)
            throw new OrleansMlException(
                null,
                task.ErrorCode ?? OrleansMlErrorCodes.Conflict,
                task.Error ?? $"Task '{task.Id}' was cancelled."
            );

        var summary = JsonSerializer.Deserialize<ReportSummary>(
            task.Result!,
            ContractsJson.Options
        )!;
        var report = await GetAsync(
            summary.Model.Name,
            $"{summary.Model.Version}",
            summary.IsFull,
            cancellationToken
        );
        return report.CreatedAt == summary.CreatedAt
            ? report
            : throw new OrleansMlException(
                null,
                OrleansMlErrorCodes.Conflict,
                $"The report on {summary.Model} was replaced by a newer one before it could be downloaded. Request the report again."
            );
    }

    /// <summary>Gets a stored report. The caller must be allowed to read the model and the report's dataset.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="reference">A version number, an alias or <c>latest</c>.</param>
    /// <param name="full">True: the full report; false: the short one; null: the newer of them.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException"><c>not_found</c> if there is no such version or report. Also thrown if the server does not respond.</exception>
    public Task<ModelReport> GetAsync(
        string model,
        string reference,
        bool? full = null,
        CancellationToken cancellationToken = default
    ) => Path(model, reference).With("full", full).GetAsync<ModelReport>(cancellationToken);

    /// <summary>Compares the stored reports of two versions of a model.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="reference">A version number, an alias or <c>latest</c>.</param>
    /// <param name="against">The version to compare with, in the same form.</param>
    /// <param name="full">True: the full reports; false: the short ones; null: the newer of each version.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException"><c>not_found</c> if a version or its report does not exist. Also thrown if the server does not respond.</exception>
    public Task<ReportComparison> CompareAsync(
        string model,
        string reference,
        string against,
        bool? full = null,
        CancellationToken cancellationToken = default
    ) =>
        Path(model, reference)
            .Add("comparison", against)
            .With("full", full)
            .GetAsync<ReportComparison>(cancellationToken);

    private GatewayPath Path(string model, string reference) =>
        _transport.At("api/v1/models").Add(model, "versions", reference, "report");
}
