using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Flows;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Contracts.Serving.Schedules;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;

namespace OrleansMl.Console.Schedules;

/// <summary>Reads schedules and their jobs from the catalog, so that no grain is activated.</summary>
internal sealed class ScheduleReader(ICatalog catalog)
{
    private const int Chunk = 1_000;

    /// <summary>Returns the batch schedules that a filter includes.</summary>
    public Task<List<BatchScheduleSummary>> ListAsync(
        NameFilter? names,
        CancellationToken cancellationToken
    ) => ListAllAsync<BatchScheduleSummary>(CatalogKinds.BatchSchedule, names, cancellationToken);

    /// <summary>Returns the flows that have a schedule and that a filter includes.</summary>
    public async Task<List<FlowSummary>> ListFlowsAsync(
        NameFilter? names,
        CancellationToken cancellationToken
    )
    {
        // A catalog row may have only the next time, and that of a paused flow only the expression.
        var flows = await ListAllAsync<FlowSummary>(CatalogKinds.Flow, names, cancellationToken);
        return flows.FindAll(flow => flow.Cron is not null || flow.Next is not null);
    }

    /// <summary>Adds its job to a firing.</summary>
    public async Task<FiringStatus> GetStatusAsync(
        ScheduleFiring firing,
        CancellationToken cancellationToken
    )
    {
        if (firing is not { Outcome: FiringOutcome.Started, Job: { } id })
            return new(firing, Job: null);

        var jobs = await ReadAsync<InferenceJobSummary>(
            new CatalogQuery(CatalogKinds.InferenceJob, [], KeyPrefix: id),
            cancellationToken
        );
        return new(firing, jobs.Find(job => job.Id == id));
    }

    /// <summary>Returns the active schedules whose latest firing failed or was missed, with two queries in all.</summary>
    public async Task<List<(string Name, FiringStatus Status)>> ListFailingAsync(
        CancellationToken cancellationToken
    )
    {
        var schedules = await ListAsync(names: null, cancellationToken);
        if (schedules.Count == 0)
            return [];

        var failed = await ReadAsync<InferenceJobSummary>(
            new CatalogQuery(
                CatalogKinds.InferenceJob,
                [nameof(InferenceJobPhase.Failed)],
                Limit: Chunk
            ),
            cancellationToken
        );
        var jobs = failed.ToDictionary(job => job.Id);
        return
        [
            .. from schedule in schedules
            where schedule is { Paused: false, LastFiring: not null }
            let firing = schedule.LastFiring!
            let status = new FiringStatus(firing, jobs.GetValueOrDefault(firing.Job ?? ""))
            where status.HasFailed || firing.Outcome is FiringOutcome.Missed
            select (schedule.Name, status),
        ];
    }

    // Schedules:Limit bounds the number of rows.
    private async Task<List<T>> ListAllAsync<T>(
        string kind,
        NameFilter? names,
        CancellationToken cancellationToken
    )
    {
        List<T> all = [];
        while (true)
        {
            var query = new CatalogQuery(kind, [], Offset: all.Count, Limit: Chunk)
            {
                Names = names,
            };
            var rows = await ReadAsync<T>(query, cancellationToken);
            all.AddRange(rows);
            if (rows.Count < Chunk)
                return all;
        }
    }

    private async Task<List<T>> ReadAsync<T>(
        CatalogQuery query,
        CancellationToken cancellationToken
    ) =>
        [
            .. (await catalog.ListAsync(query, cancellationToken)).Select(row =>
                JsonSerializer.Deserialize<T>(row.Summary, ContractsJson.Options)!
            ),
        ];
}
