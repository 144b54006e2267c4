using System.Text.Json;
using OrleansMl.Client.Work;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Reports;
using OrleansMl.Contracts.Work;
using static System.FormattableString;

namespace OrleansMl.Client.Reports;

/// <summary>Computes, reads and compares model reports.</summary>
public sealed class ReportsClient : IReportsClient
{
    private readonly GatewayTransport _transport;
    private readonly WorkClient _work;

    internal ReportsClient(GatewayTransport transport)
    {
        _transport = transport;
        _work = new WorkClient(transport);
    }

    /// <summary>Submits a task that computes a model report. The task is stored durably before the method returns.</summary>
    /// <param name="request">The model to report on, and the report's options.</param>
    /// <param name="again">Whether to compute the report even if a report for the same request is already stored.</param>
    /// <param name="cancellationToken">Cancels the wait for the response, but the task may already have been accepted.</param>
    /// <exception cref="OrleansMlException">The request is invalid, or the cluster did not respond.</exception>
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
    /// <param name="request">The model to report on, and the report's options.</param>
    /// <param name="again">Whether to compute the report even if a report for the same request is already stored.</param>
    /// <param name="progress">Receives the task's state each time it changes.</param>
    /// <param name="cancellationToken">Cancels the wait, but not the task.</param>
    /// <exception cref="OrleansMlException">The request is invalid, the task failed or was cancelled, or the cluster did not respond.</exception>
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
            ResponseJson.Options
        )!;
        var report = await GetAsync(
            summary.Model.Name,
            Invariant($"{summary.Model.Version}"),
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
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="full">True for the full report, false for the short report, or null for whichever report is newer.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">The version or its report does not exist (<c>not_found</c>), or the cluster did not respond.</exception>
    public Task<ModelReport> GetAsync(
        string model,
        string reference,
        bool? full = null,
        CancellationToken cancellationToken = default
    ) => Path(model, reference).With("full", full).GetAsync<ModelReport>(cancellationToken);

    /// <summary>Compares the stored reports of two versions of a model.</summary>
    /// <param name="model">The model's name.</param>
    /// <param name="reference">The version, given as a version number, an alias or <c>latest</c>.</param>
    /// <param name="against">The version to compare with, as a version number, an alias or <c>latest</c>.</param>
    /// <param name="full">True to compare the full reports, false to compare the short reports, or null to compare each version's newest report.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="OrleansMlException">A version or its report does not exist (<c>not_found</c>), or the cluster did not respond.</exception>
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
